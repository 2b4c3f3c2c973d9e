#include "replay/seeker/questions/lines/call_reader.h"

#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/types.h"
#include "replay/seeker/mechanisms/lines/call_lines.h"
#include "replay/seeker/mechanisms/lines/misplaced_rows.h"
#include "replay/seeker/mechanisms/scan/shown_iterations.h"
#include "replay/seeker/questions/lines/argument_values.h"
#include "replay/seeker/questions/lines/register_values.h"
#include "replay/seeker/questions/lines/stored_values.h"
#include "replay/seeker/questions/origins/merged_stores.h"

#include <dwarf.h>
#include <tuple>
#include <utility>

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

/// The addresses at which the lines of a function's body begin. A call that has borrowed the row of another
/// line begins its own.
std::set<Address> lineStartsOf(ProgramImage& image, const Function& function,
                               const std::vector<CallLine>& calls) {
    MisplacedRows misplaced(image);
    std::set<Address> starts;
    for (const Row& row : function.rows) {
        if (row.address >= function.body && !misplaced.contains(function, row.address)) {
            starts.insert(row.address);
        }
    }
    for (const CallLine& call : calls) {
        if (const Row& row = function.rowAt(call.begin); row.line > call.line) {
            starts.erase(starts.lower_bound(row.address), starts.upper_bound(call.begin));
            if (function.rowAt(call.end).address == row.address) {
                starts.insert(call.end);
            }
        }
    }
    for (const CallLine& call : calls) {
        starts.insert(call.begin);
    }
    return starts;
}

bool beginsStatement(const Function* function, Address code) {
    return function != nullptr &&
           std::ranges::any_of(std::ranges::equal_range(function->rows, code, {}, &Row::address),
                               &Row::statement);
}

/// Those after the stack pointer.
std::vector<std::optional<std::uint64_t>> termsOfPass(const scan::Pass& pass, std::size_t count) {
    std::vector<std::optional<std::uint64_t>> terms(count);
    for (std::size_t i = 0; i < count; ++i) {
        terms[i] = pass.value(i + 1);
    }
    return terms;
}

} // namespace

void CallReader::listStatements(std::vector<Spot> starts) {
    m_listed = std::move(starts);
    for (const Spot& start : m_listed) {
        m_shown.list(start);
    }
}

CallReader::Point& CallReader::addPoint(Role role, const Spot& place, std::vector<SourceValue> values,
                                        bool isAfter, const std::vector<Term>& further) {
    values.resize(std::min(values.size(), translation::Tap::kMostTerms - 1));
    std::vector<Term> terms{Term::inRegister(processor::kSp)};
    std::ranges::transform(values, std::back_inserter(terms), &SourceValue::term);
    std::ranges::copy(further, std::back_inserter(terms));
    addTap(place.pc, std::move(terms), isAfter);
    return m_points.emplace_back(Point{.role = role,
                                       .place = place,
                                       .values = std::move(values),
                                       .callee = {},
                                       .line = &m_lines[{place.file, place.line}]});
}

void CallReader::add(Role role, Address code, std::vector<SourceValue> values) {
    addPoint(role, m_shown.placeOf(code).statement, std::move(values));
}

void CallReader::addCallee(const Spot& place, std::string name) {
    if (listsCallees()) {
        addPoint(Role::Call, place).callee = std::move(name);
    }
}

void CallReader::addRow(Address code) {
    const ShownLines::Place place = m_shown.placeOf(code);
    if (place.isInlined) {
        addCallee(place.statement, place.callee);
    } else {
        addPoint(Role::Row, place.statement, valuesOfRow(place.statement)).isStray =
            m_shown.isListed(m_statements.placeOf(code));
    }
}

std::vector<SourceValue> CallReader::valuesThrough(const Function& accessor,
                                                   const flow::Instruction& store) try {
    const std::vector<std::string> targets = m_statements.targetsOf(m_statements.placeOf(store.address));
    const auto own = m_statements.scopeAt(store.address);
    const auto callee = m_statements.scopeAt(accessor.body);
    if (targets.size() != 1 || !own || own->optimised || !callee) {
        return {};
    }
    const Dwarf_Die reference = expression::typeOf(callee->point.function);
    if (debuginfo::tagOf(reference) != DW_TAG_reference_type) {
        return {};
    }
    const Dwarf_Die type = expression::typeOf(reference);
    return {{.name = targets.front(),
             .term = expression::Term::inRegister(0).load(expression::numberTypeOf(type)),
             .style = SourceValue::styleOf(type, false)}};
} catch (const expression::Unsupported&) {
    return {};
}

void CallReader::addStore(const flow::Instruction& store, const Function* returned) {
    const flow::Argument& memory = *store.access();
    const ShownLines::Place place = m_shown.placeOf(store.address);
    const std::vector<std::string> targets = m_statements.targetsOf(place.statement);
    const auto scope =
        targets.empty() || place.isInlined ? std::nullopt : m_statements.scopeAt(store.address);
    if (!scope) {
        return;
    }
    std::vector<SourceValue> values = targetsCoveredBy(store, targets, *scope);
    if (values.empty() && returned != nullptr && memory.base == flow::kRegisters && memory.index == 0 &&
        memory.constant == 0) {
        values = valuesThrough(*returned, store);
    }
    if (!values.empty()) {
        addPoint(Role::Store, place.statement, std::move(values), true);
    }
}

void CallReader::addAssignments(const Function& function, const expression::Scope& scope) {
    const FunctionEdges edges(m_image, m_memory, m_code, function);
    for (const flow::Instruction* one : edges.instructions()) { // this takes long in much inlined code
        m_tick();
        std::ignore = m_statements.lineAt(one->address);
    }
    const StatementCode code(edges, m_shown, m_statements);
    std::vector<AssignmentSite> sites = RegisterAssignments(code, m_shown, m_statements, scope).find();
    std::set<std::pair<StatementCode::Key, std::string>> inRegisters;
    for (const AssignmentSite& site : sites) {
        inRegisters.emplace(StatementCode::keyOf(site.statement), site.values.front().name);
    }
    OptimisedStores stores(m_image, code, m_statements);
    for (const StatementCode::Step& step : code.steps()) {
        if (!isTappableStore(*step.instruction)) {
            continue;
        }
        m_tick();
        for (AssignmentSite& site : stores.sitesOf(step)) {
            std::erase_if(site.values, [&](const SourceValue& value) {
                return inRegisters.contains({StatementCode::keyOf(site.statement), value.name});
            });
            sites.push_back(std::move(site));
        }
    }
    for (AssignmentSite& site : sites) {
        if (!site.values.empty() && function.begin <= site.statement.pc && site.statement.pc < function.end) {
            addPoint(Role::Store, site.statement, std::move(site.values), site.isAfter);
        }
    }
}

// A tap cannot see the callee's stores, so it compares the arguments before and after the call.
void CallReader::addArguments(const flow::Instruction& call) {
    constexpr std::size_t kMostArguments = (translation::Tap::kMostTerms - 1) / 2;
    const ShownLines::Place place = m_shown.placeOf(call.address);
    const auto statement = place.isInlined ? std::nullopt : m_statements.statementOf(place.statement);
    const std::vector<std::string> names =
        statement ? changeableArguments(*statement, !place.statement.file.ends_with(".c"))
                  : std::vector<std::string>();
    const auto scope = names.empty() ? std::nullopt : m_statements.scopeOf(place.statement);
    if (!scope) {
        return;
    }
    expression::Scope returned = *scope;
    returned.point.address = call.next;
    std::vector<SourceValue> before;
    std::vector<SourceValue> after;
    for (const std::string& name : names) {
        const auto old = SourceValue::of(name, *scope);
        const auto changed = SourceValue::of(name, returned);
        if (old && changed && !old->address.alwaysFails() && !changed->address.alwaysFails() &&
            old->style != SourceValue::Style::Pointer && before.size() < kMostArguments) {
            before.push_back(*old);
            after.push_back(*changed);
        }
    }
    if (before.empty()) {
        return;
    }
    const auto addressesOf = [](const std::vector<SourceValue>& values) {
        std::vector<Term> addresses;
        std::ranges::transform(values, std::back_inserter(addresses), &SourceValue::address);
        return addresses;
    };
    const std::size_t site = m_points.size();
    addPoint(Role::BeforeCall, place.statement, before, false, addressesOf(before));
    Spot next = place.statement;
    next.pc = call.next;
    addPoint(Role::Store, next, after, false, addressesOf(after)).before = site;
}

std::vector<NamedValue> CallReader::changedByCall(const Point& point,
                                                  const std::vector<std::optional<std::uint64_t>>& terms) {
    const auto held = std::exchange(m_points[point.before.value()].held, {});
    const std::size_t count = point.values.size();
    std::vector<NamedValue> changed;
    for (std::size_t i = 0; i < count && !held.empty(); ++i) {
        if (held[i] && terms[i] && held[i] != terms[i] && held[count + i] == terms[count + i]) {
            changed.push_back({point.values[i].name, point.values[i].shown(terms[i])});
        }
    }
    return changed;
}

std::vector<NamedValue> CallReader::assignedAt(const scan::Pass& pass, const Point& point) {
    if (point.before) {
        return changedByCall(point, termsOfPass(pass, 2 * point.values.size()));
    }
    std::vector<NamedValue> assigned;
    for (std::size_t i = 0; i < point.values.size(); ++i) {
        if (const std::optional<std::uint64_t> bits = pass.value(i + 1)) {
            assigned.push_back({point.values[i].name, point.values[i].shown(bits)});
        }
    }
    return assigned;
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
            addPoint(Role::Row, m_statements.startOf(start));
        }
    }
    const bool isOptimised = scope && scope->optimised;
    const std::vector<CallLine> calls = scope && scope->fortran && !isOptimised
                                            ? callsAtOtherLines(m_image, function)
                                            : std::vector<CallLine>();
    for (const CallLine& call : calls) {
        m_shown.correct(call.begin, call.line);
    }
    const std::set<Address> starts = lineStartsOf(m_image, function, calls);
    // A clone of the optimiser may have dropped its result.
    const bool hasResult = scope && function.symbol.find('.') == std::string::npos;
    const Function* returned = nullptr; // whose result is still in its register
    for (const flow::Instruction* one : m_code.instructionsOf(m_memory, function)) {
        if (starts.contains(one->address)) {
            m_tick();
            addRow(one->address);
        }
        const Function* callee = m_image.functionAt(one->target());
        const bool entersFunction =
            callee != nullptr && callee->begin == one->target() && callee->hotPart == 0;
        const bool leaves = one->branch == Branch::Jump && !one->fallsThrough && one->target() != 0 &&
                            callee != &function && (callee == nullptr || entersFunction);
        if ((one->branch == Branch::Call || leaves) && entersFunction && callee->isAuthors()) {
            const ShownLines::Place place = m_shown.placeOf(one->address);
            addCallee(place.statement, place.isInlined ? place.callee : callee->name());
        }
        if (one->branch == Branch::Call) {
            addArguments(*one);
        }
        if (one->branch == Branch::Return || leaves) {
            add(Role::Return, one->address,
                hasResult && !leaves ? resultIn(*scope) : std::vector<SourceValue>());
        } else if (!isOptimised && isTappableStore(*one)) {
            addStore(*one, returned);
        }
        if (one->branch != Branch::None || replacesResult(*one)) {
            returned = one->branch == Branch::Call && entersFunction ? callee : nullptr;
        }
    }
    if (isOptimised) {
        addAssignments(function, *scope);
    }
}

bool CallReader::followFrames(const scan::Pass& pass, Role role) {
    const Address sp = pass.value(0).value();
    if (m_frames.empty()) {
        const bool isCandidate =
            (m_wantedSp == 0 || sp == m_wantedSp) && pass.thread == m_wantedThread.value_or(pass.thread);
        if (role == Role::Entry && isCandidate && m_skipped-- == 0) {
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
    for (const NamedValue& one : assignedAt(pass, point)) {
        scan::addAssignment(line.assignments, one.name, one.value);
    }
    if (point.before) { // other lines can lead to the instruction after a call
        return;
    }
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
    } else if (point.role == Role::BeforeCall) {
        point.held = termsOfPass(pass, 2 * point.values.size());
    } else if (point.role == Role::Return) {
        m_isOver = m_call.hasReturned = true;
        for (const SourceValue& result : point.values) {
            m_call.result.push_back(result.shown(pass.value(1)));
        }
    } else {
        record(pass, point);
    }
}

std::optional<std::uint64_t> CallReader::bitsIn(const expression::ThreadView& thread, const Term& term) try {
    return term(thread).bits();
} catch (const expression::NoValue&) {
    return std::nullopt;
}

std::vector<NamedValue> CallReader::valuesIn(const expression::ThreadView& thread, const Point& point) {
    std::vector<NamedValue> values;
    values.reserve(point.values.size());
    for (const SourceValue& one : point.values) {
        values.push_back({one.name, one.shown(bitsIn(thread, one.term))});
    }
    return values;
}

std::vector<NamedValue> CallReader::argumentsAt(Address code, const expression::ThreadView& thread) const {
    const auto point = std::ranges::find_if(
        m_points, [code](const Point& one) { return one.role == Role::Arguments && one.place.pc == code; });
    return point != m_points.end() ? valuesIn(thread, *point) : std::vector<NamedValue>();
}

WalkedCall CallReader::result() const {
    WalkedCall call = m_call;
    std::set<const WalkedLine*> begun;
    std::set<const WalkedLine*> marked;
    for (const Point& point : m_points) {
        if (m_call.isBlurred && point.role == Role::Row && !point.isStray &&
            beginsStatement(m_image.functionAt(point.place.pc), point.place.pc)) {
            marked.insert(point.line);
            if (point.count != 0) {
                begun.insert(point.line);
            }
        }
    }
    // The store of one branch can have the line of another, whose statement has then never begun.
    const auto isOtherBranch = [&](const std::string& file, int number, const WalkedLine& line) {
        const auto hasBegun = [&](int other) {
            const auto found = m_lines.find({file, other});
            return found != m_lines.end() && begun.contains(&found->second);
        };
        return marked.contains(&line) && !begun.contains(&line) && !source::isFortranFile(file) &&
               std::ranges::any_of(alternativeAssignments(file, number), hasBegun);
    };
    for (const auto& [place, line] : m_lines) {
        if (line.count != 0 && place.second != 0 && !isOtherBranch(place.first, place.second, line)) {
            call.lines.push_back(line);
        }
    }
    return call;
}

} // namespace stopline::seek
