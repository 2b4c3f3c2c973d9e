#include "replay/seeker/questions/origins/call_wrapper.h"

#include "gdbmi/source/input_text.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/search/history_search.h"

#include <dwarf.h>
#include <filesystem>

namespace stopline::seek {

namespace {

/// The first argument of the MPI call at a line, if it is a plain name.
std::string bufferNameAt(const debuginfo::CodeLine& line, bool isFortran) {
    const std::string text = source::readText(line.file);
    const source::SourceFile file(text, source::formOf(line.file, text, isFortran));
    for (const source::Statement& one : file.statements()) {
        const bool hasLine = one.firstLine() <= line.line && line.line <= one.lastLine();
        for (std::size_t at = 0; hasLine && at < one.tokens.size(); ++at) {
            if (source::lowerCase(one.tokens[at].text).starts_with("mpi_") &&
                expression::wordAt(one, at + 1) == "(" && expression::wordAt(one, at + 3) == ",") {
                return expression::wordAt(one, at + 2);
            }
        }
    }
    return {};
}

} // namespace

std::string callerOfWrapper(ProgramImage& image, const Stack& stack) try {
    constexpr int kMostLines = 15; // before the call
    const StackFrame* frame = authorFrame(stack);
    const auto line = frame != nullptr ? image.files().lineAt(frame->code) : std::nullopt;
    if (!line) {
        return {};
    }
    const auto scope = expression::Scope::ofCondition(image.files(), frame->code);
    if (scope.blocks.empty() || line->line - names::lineOf(scope.blocks.back()) > kMostLines) {
        return {};
    }
    const std::string buffer = bufferNameAt(*line, scope.fortran);
    const names::Meaning meaning = buffer.empty() ? names::Meaning() : names::resolve(scope, buffer);
    if (meaning.kind != names::Meaning::Kind::Local ||
        debuginfo::tagOf(meaning.entry) != DW_TAG_formal_parameter) {
        return {};
    }
    const StackFrame* outer = programFrame(stack, std::size_t(frame - stack.data()) + 1);
    std::optional<debuginfo::CodeLine> caller =
        outer != nullptr ? image.files().lineAt(outer->code) : std::nullopt;
    if (!line->callers.empty()) {
        caller = line->callers.front();
    }
    if (!caller || caller->line == 0) {
        return {};
    }
    return " in " + line->function + ", called at " +
           std::filesystem::path(caller->file).filename().string() + ':' + std::to_string(caller->line);
} catch (const expression::Unsupported&) {
    return {};
}

} // namespace stopline::seek
