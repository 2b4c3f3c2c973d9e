#include "replay/seeker/questions/description/questions.h"

#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/loop_counters.h"
#include "replay/seeker/mechanisms/expression/statement_order.h"
#include "replay/seeker/mechanisms/expression/unused_arguments.h"
#include "replay/seeker/questions/description/code_description.h"
#include "replay/seeker/questions/description/evaluation_dialogue.h"
#include "replay/seeker/questions/description/json.h"

#include <array>
#include <dwarf.h>
#include <span>
#include <sstream>

namespace stopline::description {

namespace {

/// An address in the function that describes a variable, or else 0.
std::uint64_t codeAround(Dwarf_Die variable, std::uint64_t bias) {
    for (Dwarf_Die scope : names::scopesAround(variable)) {
        if (Dwarf_Addr base = 0, begin = 0, end = 0; dwarf_ranges(&scope, 0, &base, &begin, &end) > 0) {
            return begin + bias;
        }
    }
    return 0;
}

Json describeName(const expression::Scope& scope, const std::string& name) {
    using enum names::Meaning::Kind;
    constexpr std::array kKinds{"unknown", "local", "local",   "member",   "global",
                                "global",  "other", "dropped", "ambiguous"};
    const names::Meaning meaning = names::resolve(scope, name);
    const bool isDisplaced = scope.nearbyCode != 0 && (meaning.kind == Local || meaning.kind == Member);
    const bool hasEntry = meaning.kind == Local || meaning.kind == Host || meaning.kind == Global;
    const Dwarf_Die entry = meaning.kind == Global && scope.fortran
                                ? names::definitionOf(scope, meaning.entry).value_or(meaning.entry)
                                : meaning.entry;
    std::uint64_t code = 0;
    if (isDisplaced) {
        code = scope.nearbyCode;
    } else if (hasEntry) {
        code = codeAround(entry, scope.point.bias);
    }
    return jsonObject({{"kind", jsonText(kKinds.at(std::size_t(meaning.kind)))},
                       {"spellings", jsonTexts(meaning.spellings)},
                       {"in_scope", jsonFlag(meaning.inScope)},
                       {"line", std::to_string(hasEntry ? names::lineOf(entry) : 0)},
                       {"linkage", jsonText(hasEntry ? names::symbolOf(entry) : "")},
                       {"address", jsonNumber(meaning.address != 0 ? meaning.address + scope.point.bias : 0)},
                       {"displaced", jsonFlag(isDisplaced)},
                       {"code", jsonNumber(code)}});
}

Json describeCounters(const expression::Scope& scope, const expression::StatementOrder& order) {
    std::vector<Json> counters;
    for (const auto& [name, value] : expression::deriveCounters(scope, order)) {
        counters.push_back(jsonList({jsonText(name), jsonTerm(value)}));
    }
    return jsonList(counters);
}

Json answerAboutLine(const std::string& question, expression::Scope& scope,
                     std::span<const std::string> words) {
    std::vector<Json> answers;
    if (question == "names") {
        scope.files.assign(words.begin() + 1, words.end());
        std::istringstream list(words[0]);
        for (std::string name; list >> name;) {
            answers.push_back(describeName(scope, name));
        }
        return jsonList(answers);
    }
    if (question == "arguments") {
        for (const std::string& text : words.subspan(1)) {
            answers.push_back(jsonText(expression::doubtAboutArguments(text, scope)));
        }
        return jsonList(answers);
    }
    const debuginfo::ElfFile file(words[0]);
    const expression::StatementOrder order(scope, [&](std::uint64_t address, std::uint64_t size) {
        return file.bytesAt(address - scope.point.bias, size);
    });
    if (question == "counters") {
        return describeCounters(scope, order);
    }
    const expression::LineCopies line(order, scope);
    for (const auto& [name, value] : expression::deriveCounters(scope, order)) { // gdb's helpers use them too
        scope.given[name] = {value};
    }
    for (const std::string& text : words.subspan(1)) {
        const std::string doubt = order.doubtAbout(text, scope);
        answers.push_back(
            jsonText(doubt.empty() ? expression::doubtAboutCounters(text, scope, order, line) : doubt));
    }
    return jsonList(answers);
}

} // namespace

std::string answerQuestion(const std::vector<std::string>& words) {
    const auto number = [&words](std::size_t index) {
        return std::strtoull(words[index].c_str(), nullptr, 10);
    };
    const OpenedCode code({words[0], words[1], number(2), number(3)});
    const std::string& question = words[4];
    if (question == "frame") {
        return describeFrame(code);
    }
    if (question == "steps" && words.size() == 7) {
        return describeStepTargets(code, number(5), int(number(6)));
    }
    const bool isComplete = words.size() > (question == "evaluate" ? 7U : 8U);
    auto scope = isComplete ? code.scopeAt(words[5], int(number(7)), int(number(6))) : std::nullopt;
    if (!scope) {
        return kJsonNull;
    }
    if (question == "evaluate") {
        scope->program = words[0];
        holdDialogue(*scope);
        return jsonFlag(true);
    }
    return answerAboutLine(question, *scope, std::span(words).subspan(8));
}

std::string reduceArrays(const std::vector<std::string>& words, std::FILE* memory) {
    using expression::Term;
    using Kind = expression::NumberType::Kind;
    std::string bytes;
    std::array<char, 1 << 16> buffer{};
    for (std::size_t got = buffer.size(); got == buffer.size(); bytes.append(buffer.data(), got)) {
        got = std::fread(buffer.data(), 1, buffer.size(), memory);
    }
    expression::Scope scope{{.fortran = words[0] == "fortran"}, {}};
    for (const std::string& operand : std::span(words).subspan(2)) {
        std::istringstream in(operand);
        std::string name;
        std::string kind;
        unsigned size = 0;
        std::int64_t offset = 0;
        in >> name >> kind >> size >> offset;
        expression::Elements& elements = scope.given[name];
        Term address = Term::word(offset);
        for (std::int64_t extent = 0, stride = 0; in >> extent >> stride;
             elements.extents.push_back(Term::word(extent))) {
            address = Term::leaf(Term::Kind::Position, elements.extents.size())
                          .apply("*", Term::word(stride))
                          .apply("+", address);
        }
        const Kind integer = kind == "unsigned" ? Kind::Unsigned : Kind::Signed;
        elements.value = address.load({kind == "real" ? Kind::Real : integer, std::min(size, 8U)});
    }
    try {
        const expression::Number result = expression::compile(words[1], scope)(
            {{}, {}, [&bytes](std::uint64_t address, std::uint64_t size) {
                 return bytes.substr(std::min(address, bytes.size()), size);
             }});
        return jsonObject({{"real", jsonFlag(result.type.isReal())},
                           {"unsigned", jsonFlag(result.type.kind == Kind::Unsigned)},
                           {"bytes", jsonNumber(result.type.bytes)},
                           {"bits", jsonNumber(result.bits())}});
    } catch (const std::runtime_error& error) { // Unsupported or NoValue
        return jsonObject({{"error", jsonText(error.what())}});
    }
}

} // namespace stopline::description
