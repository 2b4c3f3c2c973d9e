#include "replay/seeker/questions/origins/spill.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/search/code_map.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::seek {

namespace {

/// A local variable that has no fixed place in memory.
struct MovingVariable {
    std::string name;
    debuginfo::CodeLine use;
    int declaration = 0;
    bool isArgument = false;
};

bool copiesRegisterToFrame(const flow::Instruction& store) {
    const flow::Argument* memory = store.access();
    return memory != nullptr && !memory->reads && memory->index == 0 &&
           (memory->base == flow::generalRegister(processor::kSp) ||
            memory->base == flow::generalRegister(processor::kFramePointer)) &&
           store.arguments.back().kind == flow::Argument::Kind::Register;
}

std::optional<MovingVariable> movingVariableAt(const HistorySearch& search, const Mark& read, Address cell,
                                               const StackFrame& writer) try {
    debuginfo::ProcessImage& files = search.image().files();
    const auto [stack, sp] = search.replays().look(read, [&search](Probe& probe) {
        return std::pair(search.image().unwind(probe.tracee()), probe.registers().sp());
    });
    const auto reader = std::ranges::find(stack, writer.cfa, &StackFrame::cfa);
    if (reader == stack.end() || reader->function != writer.function) {
        return std::nullopt;
    }
    const auto variable =
        files.localAt({.address = cell,
                       .code = reader->code,
                       .frameAddress = reader->cfa,
                       .stackPointer = reader == stack.begin() ? sp : std::prev(reader)->cfa,
                       .framePointer = reader->cfa - processor::kFrameRecord});
    const auto use = files.lineAt(reader->code);
    if (!variable || !use) {
        return std::nullopt;
    }
    const names::Meaning meaning =
        names::resolve(expression::Scope::ofCondition(files, reader->code), variable->name);
    const auto location = meaning.kind == names::Meaning::Kind::Local
                              ? debuginfo::attributeOf(meaning.entry, DW_AT_location)
                              : std::nullopt;
    if (!location || location->form == DW_FORM_exprloc) {
        return std::nullopt;
    }
    return MovingVariable{.name = variable->name,
                          .use = *use,
                          .declaration = names::lineOf(meaning.entry),
                          .isArgument = variable->parameter};
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

/// The line of an instruction in the variable's function, also if it belongs to an inlined call. Otherwise 0.
int lineInScopeOf(const MovingVariable& variable, debuginfo::ProcessImage& files, Address code) {
    const debuginfo::CodeLine own = files.lineAt(code).value_or(debuginfo::CodeLine());
    std::vector<debuginfo::CodeLine> places = own.callers;
    places.insert(places.begin(), own);
    const auto found = std::ranges::find_if(places, [&variable](const debuginfo::CodeLine& one) {
        return one.function == variable.use.function && one.file == variable.use.file;
    });
    return found != places.end() ? found->line : 0;
}

int lastLineInScopeOf(const MovingVariable& variable, debuginfo::ProcessImage& files,
                      const Function& function) {
    int last = variable.use.line;
    for (const Row& row : function.rows) {
        if (row.line > last) {
            last = std::max(last, lineInScopeOf(variable, files, row.address));
        }
    }
    return last;
}

bool coversLine(const source::Statement& statement, int line) {
    return statement.firstLine() <= line && line <= statement.lastLine();
}

bool assignsVariable(const source::Statement& statement, const MovingVariable& variable) {
    return std::ranges::any_of(expression::assignedWithCounters(statement),
                               [&](const expression::AssignedName& one) {
                                   return one.variable == variable.name && !one.indirect &&
                                          (!one.declares || coversLine(statement, variable.declaration));
                               });
}

} // namespace

std::optional<Spill> findSpill(const HistorySearch& search, const Mark& read, Address cell,
                               const StackFrame& writer, const flow::Instruction& store,
                               const std::vector<Address>& makers) {
    debuginfo::ProcessImage& files = search.image().files();
    const std::optional<MovingVariable> variable =
        copiesRegisterToFrame(store) && isOptimisedAt(files, store.address)
            ? movingVariableAt(search, read, cell, writer)
            : std::nullopt;
    if (!variable) {
        return std::nullopt;
    }
    const std::string text = source::readText(variable->use.file);
    const source::SourceFile file(text, source::formOf(variable->use.file, text));
    const int last = lastLineInScopeOf(*variable, files, *writer.function);
    std::vector<source::Statement> assignments = file.statements();
    std::erase_if(assignments, [&](const source::Statement& one) {
        return one.lastLine() < variable->declaration || one.firstLine() > last || one.isDirective() ||
               !assignsVariable(one, *variable);
    });
    const auto assigningLineOf = [&](Address code) {
        const int line = lineInScopeOf(*variable, files, code);
        const auto covers = [line](const source::Statement& one) { return coversLine(one, line); };
        return std::ranges::any_of(assignments, covers) ? line : 0;
    };
    if (assignments.empty() || assigningLineOf(store.address) != 0) {
        return std::nullopt;
    }
    Spill spill{.file = variable->use.file, .function = variable->use.function, .lines = {}};
    // An earlier maker can belong to an earlier assignment, whose value a later one has only read.
    if (const int line = makers.empty() ? 0 : assigningLineOf(makers.front()); line != 0) {
        spill.lines = {line};
        return spill;
    }
    std::set<int> lines;
    for (const source::Statement& one : assignments) {
        lines.insert(one.firstLine());
    }
    // An argument also gets a value from the call, and an inlined callee can assign through a reference.
    const debuginfo::CodeLine own = files.lineAt(store.address).value_or(debuginfo::CodeLine());
    if (variable->isArgument || own.function != variable->use.function) {
        lines.insert(lineInScopeOf(*variable, files, store.address));
        lines.erase(0);
    }
    spill.lines.assign(lines.begin(), lines.end());
    return spill;
}

} // namespace stopline::seek
