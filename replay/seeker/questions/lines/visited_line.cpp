#include "replay/seeker/questions/lines/visited_line.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/translation/tap.h"
#include "replay/seeker/questions/lines/misplaced_rows.h"

namespace stopline::seek {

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
    for (const std::string& text : texts) {
        if (auto code = expression::findLine(program, request.file, request.line, ofSection ? "0" : text)) {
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

std::string VisitedLine::lostArgument(std::size_t column) const try {
    for (const auto& [address, scope] : columns.at(column).scopes) {
        const std::vector<source::Token> tokens =
            scope.fortran ? source::scanFortran(texts[column], source::Form::FreeFortran)
                          : source::scanC(texts[column]);
        const expression::LocationRange::Point here(address, scope.point.view);
        const auto isLost = [&here](const expression::LocationRange& range) {
            return range.needsEntry && range.begin <= here && here < range.end;
        };
        for (const std::string& name : expression::namesIn({tokens, scope.fortran})) {
            if (const names::Meaning meaning = names::resolve(scope, name);
                meaning.kind == names::Meaning::Kind::Local &&
                std::ranges::any_of(expression::rangesOf(meaning.entry, scope.point.bias), isLost)) {
                return name;
            }
        }
    }
    return {};
} catch (const expression::Unsupported&) {
    return {};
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
