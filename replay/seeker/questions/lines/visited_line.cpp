#include "replay/seeker/questions/lines/visited_line.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/translation/tap.h"
#include "replay/seeker/questions/lines/misplaced_rows.h"
#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

namespace {

using LocalLocations = std::map<std::string, std::optional<expression::LocationRange>>;

/// For the local variables in an expression, at the address of the scope.
LocalLocations locationsOfLocals(const std::string& text, const expression::Scope& scope) try {
    const std::vector<source::Token> tokens =
        scope.fortran ? source::scanFortran(text, source::Form::FreeFortran) : source::scanC(text);
    const expression::LocationRange::Point here(scope.point.address, scope.point.view);
    LocalLocations locations;
    for (const std::string& name : expression::namesIn({tokens, scope.fortran})) {
        const names::Meaning meaning = names::resolve(scope, name);
        if (meaning.kind != names::Meaning::Kind::Local || meaning.address != 0) {
            continue;
        }
        std::optional<expression::LocationRange>& location = locations[name];
        for (const expression::LocationRange& range : expression::rangesOf(meaning.entry, scope.point.bias)) {
            if (range.begin <= here && here < range.end) {
                location = range;
            }
        }
    }
    return locations;
} catch (const expression::Unsupported&) {
    return {};
}

} // namespace

VisitedLine::VisitedLine(const HistorySearch& search, const VisitRequest& request)
    : texts(request.expressions) {
    if (!request.condition.empty()) {
        texts.push_back(request.condition);
    }
    const ProcessMemory memory(search.replays().roots().back().slot->pid.load());
    MisplacedRows misplaced(memory.pid());
    const auto skipPrologue = [&](Address at) -> Address {
        const Function* function = search.image().functionAt(at);
        if (function == nullptr || misplaced.contains(*function, at)) {
            return 0;
        }
        return at == function->begin ? function->body : at;
    };
    const expression::ProgramCode program{
        search.image().ownModules(),
        [&memory](Address at, std::uint64_t size) { return DetourView(memory).code(at, size); }, skipPrologue,
        search.image().files().files()};
    const bool ofSection = request.section.form != SectionRequest::Form::None; // which is compiled later
    const auto heads = request.entersLoop ? expression::HeadVisits::Entries : expression::HeadVisits::Tests;
    for (const std::string& text : texts) {
        if (auto code =
                expression::findLine(program, request.file, request.line, ofSection ? "0" : text, heads)) {
            columns.push_back(*std::move(code));
        }
    }
}

std::vector<Address> VisitedLine::addresses() const {
    std::vector<Address> all;
    std::ranges::transform(columns.at(0).evaluators, std::back_inserter(all),
                           [](const auto& one) { return one.first; });
    return all;
}

bool VisitedLine::needsGdb() const {
    return std::ranges::any_of(columns, [](const expression::LineCode& one) { return !one.whyGdb.empty(); });
}

std::string VisitedLine::lostArgument(std::size_t column) const {
    for (const auto& [address, scope] : columns.at(column).scopes) {
        for (const auto& [name, range] : locationsOfLocals(texts[column], scope)) {
            if (range && range->needsEntry) {
                return name;
            }
        }
    }
    return {};
}

std::string VisitedLine::lostVariable(std::size_t column) const {
    const expression::LineCode& code = columns.at(column);
    std::map<std::string, std::size_t> losses;
    for (const auto& [address, scope] : code.scopes) {
        for (const auto& [name, range] : locationsOfLocals(texts[column], scope)) {
            if (!range && scope.optimised && ++losses[name] == code.scopes.size()) {
                return name;
            }
        }
    }
    return {};
}

std::optional<VisitedLine> VisitedLine::withEntries(const ProgramImage& image) const try {
    VisitedLine line = *this;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        line.columns[i].whyGdb.clear();
        for (auto& [address, scope] : line.columns[i].scopes) {
            const Function& function = *image.functionAt(address);
            line.entries.insert(function.hotPart != 0 ? function.hotPart : function.begin);
            scope.point.knowsEntry = true;
            line.columns[i].evaluators[address] = expression::compile(texts[i], scope);
        }
    }
    return line;
} catch (const expression::Unsupported& error) {
    STOPLINE_LOG("no argument can be recovered, because ", error.what());
    return std::nullopt;
}

bool VisitedLine::hasLeftFunction(ProgramImage& image, int line) const {
    const expression::LineCode& code = columns.at(0);
    if (code.line == line || !code.optimised) {
        return false;
    }
    const auto& [address, scope] = *code.scopes.begin();
    StatementValues statements(image);
    const auto own = statements.statementOf({.moment = {}, .pc = address, .file = code.file, .line = line});
    return own && own->tokens.back().text != "{" && own->lastLine() < names::lineOf(scope.blocks.back());
}

bool VisitedLine::fitsTaps() const {
    for (const expression::LineCode& column : columns) {
        for (const auto& [address, term] : column.evaluators) {
            if (!term.alwaysFails() && term.forMachineCode().isMissing()) {
                return false;
            }
        }
    }
    return columns.size() <= translation::Tap::kMostTerms;
}

SearchError noSuchLine(const std::string& file, int line) {
    return SearchError("has no code at or after " + file + ":" + std::to_string(line) +
                       "; check the name and the line, and that this file was compiled with -g");
}

} // namespace stopline::seek
