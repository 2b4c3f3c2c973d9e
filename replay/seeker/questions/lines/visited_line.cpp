#include "replay/seeker/questions/lines/visited_line.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/translation/tap.h"
#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

namespace {

using LocalLocations = std::map<std::string, std::optional<expression::LocationRange>>;

/// For the local variables in an expression, at the address of the scope.
LocalLocations locationsOfLocals(const std::string& text, const expression::Scope& scope) try {
    const expression::LocationRange::Point here(scope.point.address, scope.point.view);
    LocalLocations locations;
    for (const std::string& name : namesInText(text, scope.fortran)) {
        const names::Meaning meaning = names::resolve(scope, name);
        if (meaning.kind != names::Meaning::Kind::Local || meaning.address != 0 ||
            scope.given.contains(name)) {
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
    const LineResolver lines(search.image(), {.file = request.file}, [] {});
    const ResolvedLine line = lines.resolve(request.file, request.line,
                                            request.entersLoop ? HeadVisits::Entries : HeadVisits::Tests);
    if (line.copies.empty()) {
        return;
    }
    const bool ofSection = request.section.form != SectionRequest::Form::None; // which is compiled later
    for (const std::string& text : texts) {
        columns.emplace_back(line, ofSection ? "0" : text, search.image().files().files());
    }
}

std::vector<Address> VisitedLine::addresses() const {
    std::vector<Address> all;
    std::ranges::transform(columns.at(0).evaluators, std::back_inserter(all),
                           [](const auto& one) { return one.first; });
    return all;
}

bool VisitedLine::needsGdb() const {
    return std::ranges::any_of(columns, [](const LineCode& one) { return !one.whyGdb.empty(); });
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
    const LineCode& code = columns.at(column);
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
            line.entries.insert(function.entry());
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
    const LineCode& code = columns.at(0);
    if (code.line == line || !code.optimised) {
        return false;
    }
    const auto& [address, scope] = *code.scopes.begin();
    StatementValues statements(image);
    const auto own = statements.statementOf({.moment = {}, .pc = address, .file = code.file, .line = line});
    return own && own->tokens.back().text != "{" && own->lastLine() < names::lineOf(scope.blocks.back());
}

bool VisitedLine::fitsTaps() const {
    for (const LineCode& column : columns) {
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
