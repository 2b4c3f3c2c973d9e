#include "replay/seeker/questions/lines/line_code.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/loop_counters.h"
#include "replay/seeker/mechanisms/expression/mpi_handles.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::seek {

namespace {

/// GCC drops the description of a block or an inlined call that has no instruction of its own. So a name can
/// be unknown at some stops of its line.
std::set<Address> stopsWithoutName(const std::map<Address, expression::Scope>& scopes,
                                   const std::string& text) {
    std::set<Address> all;
    for (const std::string& name : namesInText(text, scopes.begin()->second.fortran)) {
        std::set<Address> lacking;
        for (const auto& [address, scope] : scopes) {
            if (scope.optimised && names::resolve(scope, name).kind == names::Meaning::Kind::Unknown) {
                lacking.insert(address);
            }
        }
        if (lacking.size() < scopes.size()) {
            all.merge(lacking);
        }
    }
    return all;
}

/// GCC marks the entry of each copy of an inlined call with the line of the function's head.
std::set<Address> entriesOfInlinedCopies(Dwarf_Die inlined, Address bias) {
    Dwarf_Die unit{};
    Dwarf_Lines* rows = nullptr;
    std::size_t count = 0;
    int head = 0;
    if (dwarf_tag(&inlined) != DW_TAG_inlined_subroutine || dwarf_decl_line(&inlined, &head) != 0 ||
        dwarf_diecu(&inlined, &unit, nullptr, nullptr) == nullptr ||
        dwarf_getsrclines(&unit, &rows, &count) != 0) {
        return {};
    }
    std::set<Address> entries;
    for (std::size_t i = 0; i < count; ++i) {
        Dwarf_Line* row = dwarf_onesrcline(rows, i);
        int line = 0;
        bool isMark = false;
        Dwarf_Addr address = 0;
        if (dwarf_lineno(row, &line) == 0 && line == head && dwarf_linebeginstatement(row, &isMark) == 0 &&
            isMark && dwarf_lineaddr(row, &address) == 0) {
            entries.insert(address + bias);
        }
    }
    return entries;
}

/// An optimiser can let other code jump into the end of an inlined call. A way to the stop that passes no
/// entry of that call belongs to the other code.
bool isSharedWithOtherCode(const FunctionCopy& copy, Address stop, const expression::Scope& scope) {
    const expression::FlowGraph& graph = copy.graph();
    const std::set<Address> entries = entriesOfInlinedCopies(scope.blocks.back(), scope.point.bias);
    if (entries.empty() || !graph.isReachable(stop)) {
        return false;
    }
    Address start = stop;
    while (graph.dominatorOf(start) != start) {
        start = graph.dominatorOf(start);
    }
    const auto isEntry = [&entries](Address code) { return entries.contains(code); };
    const auto avoidsEntries = [&isEntry](Address /*from*/, Address to) { return !isEntry(to); };
    // Another function can have the only marks.
    return !isEntry(start) && std::ranges::any_of(graph.leadingTo(stop, {}), isEntry) &&
           graph.reachedFrom(start, avoidsEntries).contains(stop);
}

} // namespace

std::set<std::string> namesInText(const std::string& text, bool isFortran) {
    const std::vector<source::Token> tokens =
        isFortran ? source::scanFortran(text, source::Form::FreeFortran) : source::scanC(text);
    return expression::namesIn({tokens, isFortran});
}

LineCode::LineCode(const ResolvedLine& resolved, const std::string& text,
                   const std::vector<std::string>& files)
    : file(resolved.file), line(resolved.line) {
    for (const FunctionCopy& copy : resolved.copies) {
        for (const auto& [address, stop] : copy.stops()) {
            expression::Scope& scope = scopes[address] = stop.scope;
            scope.files = files;
            scope.readsAccessors = true;
            for (const auto& [name, value] : expression::deriveCounters(scope, copy.order())) {
                scope.given[name] = {value};
            }
            besideLoop = besideLoop || copy.graph().hasInnerLoopNear(address);
            function = names::nameOf(scope.blocks.back());
            optimised = optimised || scope.optimised;
        }
    }
    const std::set<Address> lacking =
        scopes.size() > 1 ? stopsWithoutName(scopes, text) : std::set<Address>();
    for (const auto& [address, scope] : scopes) {
        try {
            evaluators[address] = lacking.contains(address) ? expression::Term::optimisedOut()
                                                            : expression::compile(text, scope);
            if (!lacking.contains(address) && expression::namesMpiHandle(text, scope)) {
                whyGdb = "it is a handle of MPI";
            }
        } catch (const expression::Unsupported& reason) {
            whyGdb = reason.what();
        }
    }
    findDoubt(resolved, text);
    if (!whyGdb.empty()) {
        for (const auto& [address, scope] : scopes) {
            evaluators[address] = {};
        }
    }
}

void LineCode::findDoubt(const ResolvedLine& resolved, const std::string& text) {
    for (const FunctionCopy& copy : resolved.copies) {
        for (const auto& [address, stop] : copy.stops()) {
            const expression::Scope& scope = scopes.at(address);
            const bool hasValue = !whyGdb.empty() || !evaluators.at(address).alwaysFails();
            if (!doubt.empty() || !hasValue || namesInText(text, scope.fortran).empty()) {
                continue;
            }
            doubt = copy.order().doubtAbout(text, scope);
            if (doubt.empty()) {
                doubt = expression::doubtAboutCounters(text, scope, copy.order(), copy.unrolled());
            }
            if (doubt.empty() && scope.optimised && isSharedWithOtherCode(copy, address, scope)) {
                doubt =
                    "the compiler shares the code of this line with other code, whose visits are included";
            }
        }
    }
}

} // namespace stopline::seek
