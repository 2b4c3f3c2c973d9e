#include "replay/seeker/questions/origins/reused_slot.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/names/entries.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/origins/merged_stores.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::seek {

namespace {

/// Of the function's own variable, in the innermost block that declares the name by this line. 0 if none
/// does.
int lineOfDeclaration(Dwarf_Die scope, const std::string& name, int usedAt) {
    int found = 0;
    for (const Dwarf_Die& child : debuginfo::childrenOf(scope)) {
        if (debuginfo::tagOf(child) == DW_TAG_lexical_block) {
            found = std::max(found, lineOfDeclaration(child, name, usedAt));
        } else if (debuginfo::tagOf(child) == DW_TAG_variable && debuginfo::nameOf(child) == name &&
                   names::lineOf(child) <= usedAt) {
            found = std::max(found, names::lineOf(child));
        }
    }
    return found;
}

/// In inlined code, that of the outermost call.
debuginfo::CodeLine lineInFunction(debuginfo::ProcessImage& files, Address code) {
    const debuginfo::CodeLine line = files.lineAt(code).value_or(debuginfo::CodeLine());
    return line.callers.empty() ? line : line.callers.back();
}

/// A store that the compiler has moved up can have the line of a loop's head or of a condition.
bool declaresAfterUnrelated(const debuginfo::CodeLine& store, int declaration, const std::string& name) {
    const std::string text = source::readText(store.file);
    const source::SourceFile file(text, source::formOf(store.file, text));
    bool isPlain = false;
    bool isUnrelated = false;
    for (const source::Statement& one : file.statements()) {
        const auto has = [&one](std::string_view word) {
            return std::ranges::any_of(one.tokens, [word](const auto& token) { return token.text == word; });
        };
        if (one.firstLine() <= declaration && declaration <= one.lastLine() && has(name)) {
            isPlain = has(";") && !has("=") && !has("(") && !has("{");
        }
        if (one.firstLine() <= store.line && store.line <= one.lastLine()) {
            if (has(name) || has("for") || has("while") || has("if")) {
                return false;
            }
            isUnrelated = isUnrelated || has(";");
        }
    }
    return isPlain && isUnrelated;
}

} // namespace

std::optional<Link> unsetInReusedSlot(const HistorySearch& search, const Mark& read, const Cell& cell,
                                      const Found& write) {
    constexpr Address kLargestFrame = 8 << 20;
    debuginfo::ProcessImage& files = search.image().files();
    const auto writer =
        std::ranges::find_if(write.stack, [&cell](const StackFrame& one) { return cell.address < one.cfa; });
    if (writer == write.stack.end() || writer->function == nullptr ||
        writer->cfa - cell.address > kLargestFrame || write.hit.threadPc != 0 || write.hit.inCall ||
        !isOptimisedAt(files, writer->code)) {
        return std::nullopt;
    }
    const debuginfo::CodeLine stored = lineInFunction(files, writer->pc - 1);
    const auto function = files.functionAt(writer->code);
    if (!function || stored.line == 0 || source::isFortranFile(stored.file)) {
        return std::nullopt;
    }
    const auto [stack, sp] = search.replays().look(read, [&search](Probe& probe) {
        return std::pair(search.image().unwind(probe.tracee()), probe.registers().sp());
    });
    const auto reader = std::ranges::find(stack, writer->cfa, &StackFrame::cfa);
    if (reader == stack.end() || reader->function != writer->function) {
        return std::nullopt;
    }
    const auto variable =
        files.localAt({.address = cell.address,
                       .code = reader->code,
                       .frameAddress = reader->cfa,
                       .stackPointer = reader == stack.begin() ? sp : std::prev(reader)->cfa,
                       .framePointer = reader->cfa - processor::kFrameRecord});
    const debuginfo::CodeLine used = lineInFunction(files, reader->code);
    const int declaration = variable ? lineOfDeclaration(*function, variable->name, used.line) : 0;
    if (!variable || used.file != stored.file || declaration <= stored.line ||
        !declaresAfterUnrelated(stored, declaration, variable->name)) {
        return std::nullopt;
    }
    std::string name =
        variable->bytes > cell.bytes.size() ? "this part of " + variable->name : variable->name;
    for (const debuginfo::ProgramVariable& member : variable->members) {
        if (variable->address + member.address == cell.address && member.bytes == cell.bytes.size()) {
            name = variable->name + member.name;
        }
    }
    // A declaration has no code, so the rank goes to the use.
    Spot spot = authorsSpot(search.image(), search.lastRow(read, *reader));
    spot.file = used.file;
    spot.line = declaration;
    return Link{Link::Kind::Unset, spot, cell.bytes,
                name + " is not set since this declaration; line " + std::to_string(stored.line) +
                    " has left the value in its stack slot"};
}

} // namespace stopline::seek
