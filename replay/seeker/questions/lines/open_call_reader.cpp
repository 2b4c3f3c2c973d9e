#include "replay/seeker/questions/lines/open_call_reader.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <filesystem>

namespace stopline::seek {

namespace {

/// The words of a declaration outside its initialisers and bounds, such as `v` in `double u = 1, v[6];`.
std::vector<std::string> furtherDeclarators(const source::Statement& statement) {
    std::vector<std::string> names;
    int depth = 0;
    bool isInitialiser = false;
    for (const auto& token : statement.tokens) {
        depth += int(token.text == "(" || token.text == "[" || token.text == "{");
        depth -= int(token.text == ")" || token.text == "]" || token.text == "}");
        if (depth == 0 && (token.text == "=" || token.text == ",")) {
            isInitialiser = token.text == "=";
        } else if (depth == 0 && !isInitialiser) {
            names.emplace_back(token.text);
        }
    }
    return names;
}

/// Without the target of a plain assignment, whose old value plays no part.
std::vector<std::string> inputsOf(const source::Statement& statement) {
    std::vector<std::string> texts;
    std::ranges::transform(expression::designatorsIn(statement), std::back_inserter(texts),
                           &expression::AssignedName::text);
    const std::string code = statement.text();
    if (std::ranges::any_of(expression::assignedBy(statement), &expression::AssignedName::declares)) {
        for (const std::string& name : furtherDeclarators(statement)) {
            std::erase_if(texts, [&name](const std::string& text) {
                return text == name || text.starts_with(name + '[');
            });
        }
    }
    for (const expression::AssignedName& target : expression::assignedWithCounters(statement)) {
        const bool isReplaced = code.find(target.text + " =") != std::string::npos ||
                                code.find(target.text + '=') != std::string::npos;
        if (target.declares || (isReplaced && expression::assignedBy(statement).empty())) {
            std::erase(texts, target.text); // a new variable, or the counter of a loop
        } else if (const auto first = std::ranges::find(texts, target.text);
                   isReplaced && first != texts.end()) {
            texts.erase(first);
        }
    }
    return texts;
}

} // namespace

bool OpenCallReader::isInFile(const Spot& place) const {
    return place.line != 0 && std::filesystem::path(place.file).filename() == m_request.fileName;
}

std::vector<SourceValue> OpenCallReader::valuesOfRow(const Spot& place) {
    std::vector<SourceValue> values;
    const auto statement = isInFile(place) ? statements().statementOf(place) : std::nullopt;
    if (!statement || m_request.line < statement->firstLine() || m_request.line > statement->lastLine()) {
        return values;
    }
    m_currentRows.insert(place.pc);
    const auto scope = statements().scopeAt(place.pc);
    for (const std::string& text : inputsOf(*statement)) {
        if (scope && std::ranges::count(values, text, &SourceValue::name) == 0) {
            if (auto value = SourceValue::of(text, *scope)) {
                values.push_back(*std::move(value));
            }
        }
    }
    return values;
}

void OpenCallReader::begin(bool isMidway) {
    // The lines of optimised code do not tell its iterations.
    std::vector<ReadLoop> loops = result().isBlurred ? std::vector<ReadLoop>() : m_request.loops;
    const int entryLine = points().front().place.line;
    std::erase_if(loops,
                  [entryLine](const ReadLoop& one) { return one.head < entryLine; }); // around a lambda
    for (const Point& point : points()) {
        const auto loop = std::ranges::find(loops, point.place.line, &ReadLoop::head);
        if (const auto head = loop != loops.end() && isInFile(point.place)
                                  ? statements().statementOf(point.place)
                                  : std::nullopt) {
            loop->body = std::max(loop->body, head->lastLine() + 1);
        }
    }
    m_iterations.emplace(loops);
    if (isMidway) {
        m_iterations->startMidway();
        resumeFrame();
    }
    for (const Point& point : points()) {
        m_isInFile.push_back(isInFile(point.place));
        if (point.role == Role::Row && m_isInFile.back()) {
            const auto statement = statements().statementOf(point.place);
            m_iterations->declare(point.place.line, statement ? statement->lastLine() : point.place.line,
                                  point.place.pc);
        }
    }
}

void OpenCallReader::assign(int line, const NamedValue& assigned) {
    m_place.assign(line, assigned.name, m_iterations->assign(line, assigned.name, assigned.value));
}

void OpenCallReader::record(const scan::Pass& pass, Point& point) {
    if (!m_isInFile[pass.site]) {
        return;
    }
    if (point.role == Role::Store) {
        for (const NamedValue& one : assignedAt(pass, point)) {
            assign(point.place.line, one);
        }
        return;
    }
    m_place.arrive(point.place.line, m_iterations->arrive(point.place.line, point.place.pc), [&] {
        const Spot passed = spotOf(pass);
        Spot spot = point.place;
        spot.moment = passed.moment;
        spot.event = passed.event;
        return spot;
    });
    if (isCurrentRow(point.place.pc) && !point.values.empty()) {
        m_operands.resize(point.values.size());
        for (std::size_t i = 0; i < point.values.size(); ++i) {
            m_operands[i] = {point.values[i].name, point.values[i].shown(pass.value(i + 1))};
        }
    }
}

void OpenCallReader::endBefore(Address code, const expression::ThreadView& thread) {
    for (const Point& point : points()) {
        if (point.place.pc != code || !point.before || !isInFile(point.place)) {
            continue;
        }
        std::vector<std::optional<std::uint64_t>> terms;
        for (const auto part : {&SourceValue::term, &SourceValue::address}) {
            for (const SourceValue& one : point.values) {
                terms.push_back(bitsIn(thread, one.*part));
            }
        }
        for (const NamedValue& one : changedByCall(point, terms)) {
            assign(point.place.line, one);
        }
    }
    for (const Point& point : points()) {
        if (point.place.pc == code && point.role == Role::Row) {
            m_iterations->arrive(point.place.line, code);
            m_operands = point.values.empty() ? m_operands : valuesIn(thread, point);
        }
    }
    m_arguments = argumentsAt(code, thread);
}

CallReading OpenCallReader::finish() {
    if (m_currentRows.empty()) {
        m_iterations->endIn(m_request.line);
    }
    const WalkedCall call = result();
    const Spot& entry = points().front().place;
    CallReading reading{.entryLine = isInFile(entry) ? entry.line : 0,
                        .arguments = call.arguments.empty() ? m_arguments : call.arguments,
                        .operands = m_operands,
                        .isBlurred = call.isBlurred};
    m_iterations->fill(reading);
    m_place.fill(reading);
    return reading;
}

} // namespace stopline::seek
