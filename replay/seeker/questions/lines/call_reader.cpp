#include "replay/seeker/questions/lines/call_reader.h"

#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/types.h"
#include "replay/seeker/mechanisms/scan/shown_iterations.h"
#include "replay/seeker/questions/lines/misplaced_rows.h"

#include <dwarf.h>
#include <filesystem>

namespace stopline::seek {

namespace {

using expression::Term;

std::vector<SourceValue> argumentsIn(const expression::Scope& scope) {
    std::vector<SourceValue> values;
    for (const Dwarf_Die child : debuginfo::childrenOf(scope.point.function)) {
        if (debuginfo::tagOf(child) == DW_TAG_formal_parameter && !debuginfo::nameOf(child).empty()) {
            const std::string name(debuginfo::nameOf(child));
            values.push_back(
                SourceValue::of(name, scope).value_or(SourceValue{name, Term::failure("no scalar")}));
        }
    }
    return values;
}

/// Empty unless the function returns a scalar.
std::vector<SourceValue> resultIn(const expression::Scope& scope) try {
    const Dwarf_Die type = expression::typeOf(scope.point.function);
    const expression::NumberType number = expression::numberTypeOf(type);
    const Term held = Term::inRegister(number.isReal() ? processor::kFirstVector : 0).bitsAs(number);
    return {{.name = {}, .term = held, .style = SourceValue::styleOf(type, scope.fortran)}};
} catch (const expression::Unsupported&) {
    return {};
}

bool replacesResult(const flow::Instruction& instruction) {
    const auto isResult = [](const flow::Argument& one) {
        return one.kind == flow::Argument::Kind::Register && one.writes && one.base == flow::kRegisters;
    };
    return std::ranges::any_of(instruction.arguments, isResult) ||
           std::ranges::any_of(instruction.implicitWrites, isResult);
}

Term addressTermOf(const flow::Argument& memory) {
    const auto registerOf = [](flow::Location at) {
        return at == 0 ? Term::word(0)
                       : Term::inRegister(unsigned((at - flow::kRegisters) / flow::kRegisterBytes));
    };
    return registerOf(memory.index)
        .apply("*", Term::word(std::int64_t(memory.scale)))
        .apply("+", registerOf(memory.base))
        .apply("+", Term::word(std::int64_t(memory.constant)));
}

} // namespace

void CallReader::add(Role role, Address code, std::vector<SourceValue> values, std::string callee) {
    Spot place = m_statements.placeOf(code);
    const bool isListed = std::ranges::any_of(
        m_listed, [&place](const Spot& one) { return one.line == place.line && one.file == place.file; });
    // Other inlined code belongs to the line of its call.
    if (const auto line = m_image.files().lineAt(code); line && !line->callers.empty() && !isListed) {
        if (role == Role::Store) {
            return;
        }
        const debuginfo::CodeLine& outer = line->callers.back();
        callee =
            line->callers.size() == 1 ? line->function : line->callers[line->callers.size() - 2].function;
        place = {
            {}, 0, code, std::filesystem::path(outer.file).lexically_normal(), outer.line, outer.function};
        role = role == Role::Row ? Role::Call : role;
    } else {
        place.line = m_statements.firstLineOf(code);
    }
    values.resize(std::min(values.size(), translation::Tap::kMostTerms - 1));
    std::vector<Term> terms{Term::inRegister(processor::kSp)};
    std::ranges::transform(values, std::back_inserter(terms), &SourceValue::term);
    addTap(code, std::move(terms), role == Role::Store);
    m_points.push_back(
        {role, place, std::move(values), std::move(callee), &m_lines[{place.file, place.line}]});
    m_points.back().isStray = role == Role::Row && isListed;
}

// A store assigns a target if it covers the target's address, so a value is never taken from another store.
void CallReader::addStore(const flow::Instruction& store, const Function* returned) {
    const flow::Argument& memory = *store.access();
    const std::vector<std::string> targets = m_statements.targetsOf(store.address);
    const auto scope = targets.empty() ? std::nullopt : m_statements.scopeAt(store.address);
    if (!scope || memory.threadLocal || store.lanes || store.repeated) {
        return;
    }
    std::vector<SourceValue> values;
    for (const std::string& target : targets) {
        auto value = SourceValue::of(target, *scope);
        if (value && !value->address.alwaysFails()) {
            const Term offset = value->address.apply("-", addressTermOf(memory))
                                    .bitsAs({expression::NumberType::Kind::Unsigned});
            value->term = value->term.provided(offset.apply("<", Term::word(std::int64_t(memory.size))),
                                               "another store");
            values.push_back(*std::move(value));
        }
    }
    if (values.empty() && returned != nullptr && memory.base == flow::kRegisters && memory.index == 0 &&
        memory.constant == 0) {
        values = valuesThrough(*returned, store);
    }
    if (!values.empty()) {
        add(Role::Store, store.address, std::move(values));
    }
}

void CallReader::addFunction(const Function& function) {
    using Branch = flow::Instruction::Branch;
    const auto scope = m_statements.scopeAt(function.body);
    m_call.isBlurred = m_call.isBlurred || !scope || scope->optimised;
    if (function.hotPart == 0) {
        add(Role::Entry, function.begin);
        const bool hasArguments =
            scope && !(scope->fortran && function.symbol == "main"); // which is generated
        add(Role::Arguments, function.body, hasArguments ? argumentsIn(*scope) : std::vector<SourceValue>());
        for (const Spot& start : m_listed) {
            addTap(start.pc, {Term::inRegister(processor::kSp)});
            m_points.push_back({Role::Row, start, {}, {}, &m_lines[{start.file, start.line}]});
        }
    }
    MisplacedRows misplaced(m_memory.pid());
    // A clone of the optimiser may have dropped its result.
    const bool hasResult = scope && function.symbol.find('.') == std::string::npos;
    const Function* returned = nullptr; // whose result is still in its register
    for (const flow::Instruction* one : m_code.instructionsOf(m_memory, function)) {
        if (function.rowAt(one->address).address == one->address && one->address >= function.body &&
            !misplaced.contains(function, one->address)) {
            add(Role::Row, one->address, valuesOfRow(one->address));
        }
        const Function* callee = m_image.functionAt(one->target());
        const bool entersFunction =
            callee != nullptr && callee->begin == one->target() && callee->hotPart == 0;
        const bool leaves = one->branch == Branch::Jump && !one->fallsThrough && one->target() != 0 &&
                            callee != &function && (callee == nullptr || entersFunction);
        if ((one->branch == Branch::Call || leaves) && entersFunction && callee->isAuthors()) {
            add(Role::Call, one->address, {}, callee->name());
        }
        if (one->branch == Branch::Return || leaves) {
            add(Role::Return, one->address,
                hasResult && !leaves ? resultIn(*scope) : std::vector<SourceValue>());
        } else if (one->branch == Branch::None && one->access() != nullptr && one->access()->writes) {
            addStore(*one, returned);
        }
        if (one->branch != Branch::None || replacesResult(*one)) {
            returned = one->branch == Branch::Call && entersFunction ? callee : nullptr;
        }
    }
}

bool CallReader::followFrames(const scan::Pass& pass, Role role) {
    const Address sp = pass.value(0).value();
    if (m_frames.empty()) {
        if (role == Role::Entry && (m_wantedSp == 0 || sp == m_wantedSp) && m_skipped-- == 0) {
            m_frames = {sp};
            m_thread = pass.thread;
        }
        return false;
    }
    if (pass.thread != m_thread) {
        return false;
    }
    // An exception leaves frames without a return.
    while (!m_frames.empty() && (m_frames.back() < sp || (m_frames.back() == sp && role == Role::Entry))) {
        m_frames.pop_back();
    }
    m_isOver = m_frames.empty();
    if (role == Role::Entry) {
        m_frames.push_back(sp);
        return false;
    }
    return m_frames.size() == 1;
}

void CallReader::record(const scan::Pass& pass, Point& point) {
    WalkedLine& line = *point.line;
    if (line.count == 0) {
        const Spot spot = spotOf(pass);
        line.first = point.place;
        line.first.moment = spot.moment;
        line.first.event = spot.event;
    }
    // Optimised code also moves single instructions of a line into busier places.
    line.count = std::max(line.count, point.role == Role::Call || point.isStray ? 1 : point.count);
    if (point.count == 1 && !point.callee.empty() && std::ranges::count(line.callees, point.callee) == 0) {
        line.callees.push_back(point.callee);
    }
    for (std::size_t i = 0; i < point.values.size(); ++i) {
        if (const std::optional<std::uint64_t> bits = pass.value(i + 1)) {
            scan::addAssignment(line.assignments, point.values[i].name, point.values[i].shown(bits));
        }
    }
}

void CallReader::onPass(const scan::Pass& pass) {
    Point& point = m_points[pass.site];
    if (m_isOver || !followFrames(pass, point.role)) {
        return;
    }
    ++point.count;
    if (point.role == Role::Arguments) {
        for (std::size_t i = m_call.arguments.size(); i < point.values.size(); ++i) {
            m_call.arguments.push_back({point.values[i].name, point.values[i].shown(pass.value(i + 1))});
        }
    } else if (point.role == Role::Return) {
        m_isOver = m_call.hasReturned = true;
        for (const SourceValue& result : point.values) {
            m_call.result.push_back(result.shown(pass.value(1)));
        }
    } else {
        record(pass, point);
    }
}

WalkedCall CallReader::result() const {
    WalkedCall call = m_call;
    for (const auto& [place, line] : m_lines) {
        if (line.count != 0 && place.second != 0) {
            call.lines.push_back(line);
        }
    }
    return call;
}

} // namespace stopline::seek
