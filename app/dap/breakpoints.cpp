#include "app/dap/breakpoints.h"

#include "app/script/breakpoint_syntax.h"

#include <QRegularExpression>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace std::chrono_literals;
using namespace replay;
using enum Field::Type;

namespace {

std::vector<Field> withConditions(std::vector<Field> fields) {
    fields.insert(fields.end(), {{u"condition", Text}, {u"hitCondition", Text}, {u"logMessage", Text}});
    return fields;
}

/// The protocol's breakpoints have no thread, so a condition may start with "rank RANKS" and go on with "if".
Status readCondition(const QString& text, const RankGroups& groups, BreakpointSpec& spec) {
    static const QRegularExpression kRanks(uR"(^rank\s+(\w[\w,:./\-]*)(?:\s+if\s+(.+))?$)"_s);
    const auto clause = kRanks.match(text);
    spec.condition = clause.hasMatch() ? clause.captured(2) : text;
    if (clause.hasMatch()) {
        const auto ranks =
            clause.captured(1) == u"all" ? QVector<RankId>() : parseRanks(clause.captured(1), groups);
        if (!ranks) {
            return failure(u"`rank` needs one rank, a list like 0-3,7 or a group."_s);
        }
        spec.ranks = *ranks;
    }
    return Unit{};
}

Status readHitCondition(const QString& text, BreakpointSpec& spec) {
    static const QRegularExpression kCount(uR"(^(>=?)?\s*(\d{1,9})$)"_s);
    const auto count = kCount.match(text);
    if (!text.isEmpty() && !count.hasMatch()) {
        return failure(u"A hit count is N, >=N or >N. Each rank stops from that hit on."_s);
    }
    spec.ignore = std::max(0, count.captured(2).toInt() - (count.captured(1) == u">" ? 0 : 1));
    return Unit{};
}

} // namespace

Breakpoints::Breakpoints(Adapter& adapter, const Frames& frames, const Variables& variables,
                         DeadlockGuard& deadlocks)
    : m_adapter(adapter), m_table(adapter.session.breakpoints()), m_frames(frames), m_variables(variables),
      m_deadlocks(deadlocks) {
    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &Breakpoints::reportChanges);
    connect(adapter.session.events(), &SessionEvents::breakpointsChanged, this, [this] {
        if (!m_due.isActive()) {
            m_due.start(20ms);
        }
    });
    RequestRunner& requests = adapter.requests;
    requests.add({.name = u"setBreakpoints",
                  .fields = {{u"source", Object, true}, {u"breakpoints", Objects}},
                  .handler = std::bind_front(&Breakpoints::setSource, this)});
    requests.add({.name = u"setFunctionBreakpoints",
                  .fields = {{u"breakpoints", Objects, true}},
                  .handler = std::bind_front(&Breakpoints::setFunctions, this)});
    requests.add({.name = u"setExceptionBreakpoints",
                  .fields = {{u"filters", Texts}, {u"filterOptions", Objects}},
                  .handler = std::bind_front(&Breakpoints::setExceptions, this)});
    requests.add({.name = u"setDataBreakpoints",
                  .fields = {{u"breakpoints", Objects, true}},
                  .handler = std::bind_front(&Breakpoints::setData, this)});
    requests.add({.name = u"dataBreakpointInfo",
                  .fields = {{u"name", Text, true}, {u"variablesReference", Integer}, {u"frameId", Integer}},
                  .handler = std::bind_front(&Breakpoints::dataInfo, this)});
}

Breakpoints::Entry Breakpoints::read(const QJsonValue& wanted, BreakpointKind kind,
                                     const QString& location) const {
    Entry entry{.spec = {}};
    entry.spec.message = wanted[u"logMessage"].toString();
    entry.spec.kind =
        kind == BreakpointKind::Line && !entry.spec.message.isEmpty() ? BreakpointKind::Log : kind;
    entry.spec.location = location;
    for (const Status& status :
         {readCondition(wanted[u"condition"].toString().trimmed(), m_adapter.session.groups(), entry.spec),
          readHitCondition(wanted[u"hitCondition"].toString().trimmed(), entry.spec)}) {
        entry.problem = status ? entry.problem : status.error().text;
    }
    return entry;
}

Task<> Breakpoints::setSource(Context& c, Request& request) {
    const Status source = checkFields(request[u"source"].toObject(), {{u"path", Text, true}});
    const Status lines = checkEach(request[u"breakpoints"], withConditions({{u"line", Integer, true}}));
    co_await source;
    co_await lines;
    const QString path = request[u"source"][u"path"].toString();
    Group wanted;
    for (const QJsonValue item : request[u"breakpoints"].toArray()) {
        const int line = std::min(item[u"line"].toInt(), INT_MAX - 1) + 1 - m_adapter.client.firstLine();
        Entry& entry = wanted.emplace_back(read(item, BreakpointKind::Line, {}));
        entry.path = path;
        entry.line = line;
    }
    co_await replace(c, u"source "_s + path, wanted);
    co_return Unit{};
}

Task<> Breakpoints::setFunctions(Context& c, Request& request) {
    const Status checked = checkEach(request[u"breakpoints"], withConditions({{u"name", Text, true}}));
    co_await checked;
    Group wanted;
    for (const QJsonValue item : request[u"breakpoints"].toArray()) {
        wanted.push_back(read(item, BreakpointKind::Line, item[u"name"].toString()));
    }
    co_await replace(c, u"functions"_s, wanted);
    co_return Unit{};
}

Task<> Breakpoints::setExceptions(Context& c, Request& request) {
    const Status checked =
        checkEach(request[u"filterOptions"], {{u"filterId", Text, true}, {u"condition", Text}});
    co_await checked;
    QVector<std::pair<QString, QString>> filters;
    for (const QString& filter : textsOf(request[u"filters"])) {
        filters.append({filter, {}});
    }
    for (const QJsonValue item : request[u"filterOptions"].toArray()) {
        filters.append({item[u"filterId"].toString(), item[u"condition"].toString().trimmed()});
    }
    Group wanted;
    for (const auto& [filter, condition] : std::as_const(filters)) {
        Entry& entry = wanted.emplace_back(Entry{.spec = {}});
        if (filter == u"throw" || filter == u"raise" || filter == u"mpi") {
            QString calls = condition;
            if (filter != u"mpi") {
                calls = (filter + u' ' + condition).trimmed();
            } else if (condition.isEmpty()) {
                calls = u"message"_s;
            }
            const auto spec = parseBreakpoint(u"catch"_s, calls, c.session.groups());
            entry.spec = spec ? spec.value() : BreakpointSpec();
            entry.problem = spec.error().text;
        } else if (filter != u"deadlock") {
            entry.problem = u"There is no exception filter `%1`."_s.arg(filter);
        }
    }
    m_deadlocks.setPausing(std::ranges::count(filters, u"deadlock"_s, &std::pair<QString, QString>::first) >
                           0);
    co_await replace(c, u"exceptions"_s, wanted);
    co_return Unit{};
}

Task<> Breakpoints::dataInfo(Context& c, Request& request) {
    Variables::Place place{{}, request[u"name"].toString()};
    if (request[u"variablesReference"].toInt() > 0) {
        place = co_await m_variables.placeOf(request[u"variablesReference"], place.expression);
    } else {
        place.frame = co_await m_frames.find(request[u"frameId"]);
    }
    const QString rank = QString::number(place.frame.rank.value());
    c.reply.set(u"dataId",
                u"%1 %2 %3"_s.arg(rank, QString::number(place.frame.id.number()), place.expression));
    c.reply.set(u"description", u"%1 on %2"_s.arg(place.expression, rankListText({place.frame.rank})));
    c.reply.set(u"accessTypes", QJsonArray{u"write"_s});
    co_return Unit{};
}

Task<> Breakpoints::setData(Context& c, Request& request) {
    static const QRegularExpression kDataId(uR"(^(\d{1,9}) (-?\d{1,9}) (.+)$)"_s);
    const Status checked = checkEach(request[u"breakpoints"], withConditions({{u"dataId", Text, true}}));
    co_await checked;
    Group wanted;
    for (const QJsonValue item : request[u"breakpoints"].toArray()) {
        const auto id = kDataId.match(item[u"dataId"].toString());
        const RankId rank(id.captured(1).toInt());
        Entry& entry = wanted.emplace_back(read(item, BreakpointKind::Watch, id.captured(3)));
        entry.frames[rank] = FrameId::fromNumber(id.captured(2).toInt());
        if (entry.spec.condition == item[u"condition"].toString().trimmed()) { // it names no ranks
            entry.spec.ranks = {rank};
        }
        if (!id.hasMatch() || item[u"accessType"].toString(u"write"_s) != u"write") {
            entry.problem = u"A data breakpoint needs an id from dataBreakpointInfo, and sees only writes."_s;
        }
    }
    co_await replace(c, u"data"_s, wanted);
    co_return Unit{};
}

void Breakpoints::insert(Entry& entry) {
    if (!entry.problem.isEmpty() || (entry.path.isEmpty() && entry.spec.location.isEmpty()) ||
        m_adapter.config.noDebug) {
        return;
    }
    BreakpointSpec spec = entry.spec;
    if (!entry.path.isEmpty()) {
        spec.location = u"%1:%2"_s.arg(m_adapter.sources.forGdb(entry.path), QString::number(entry.line));
    }
    const QObject receiver;
    connect(m_adapter.session.events(), &SessionEvents::message, &receiver,
            [&entry](Severity, const QString& text) { entry.refusal = text; });
    entry.sessionId = m_table.add(spec, entry.frames);
    if (entry.sessionId != 0) {
        entry.refusal.clear();
    }
}

void Breakpoints::reconfigure() {
    for (auto& [name, group] : m_groups) {
        for (Entry& entry : group) {
            if (entry.sessionId == 0 || !entry.path.isEmpty() || m_adapter.config.noDebug) {
                m_table.remove(std::exchange(entry.sessionId, 0));
                insert(entry);
            }
        }
    }
}

Task<> Breakpoints::replace(Context& c, QString name, Group wanted) {
    Group old = std::exchange(m_groups[name], {});
    for (Entry& entry : wanted) {
        const auto same = std::ranges::find_if(old, [&entry](const Entry& other) {
            return other.sessionId != 0 && entry.problem.isEmpty() && other.spec == entry.spec &&
                   other.line == entry.line;
        });
        if (same != old.end()) {
            entry = *same;
            old.erase(same);
        }
    }
    for (const Entry& entry : old) { // first, because watchpoints are scarce
        m_table.remove(entry.sessionId);
    }
    for (Entry& entry : wanted) {
        if (entry.id == 0) {
            entry.id = ++m_lastId;
            insert(entry);
        }
    }
    m_groups[name] = wanted;
    const auto settled = [this](const Entry& entry) { return m_table.settled(entry.sessionId); };
    co_await c.untilAtMost([&] { return std::ranges::all_of(wanted, settled); }, 5s);
    const QVector<UserBreakpoint> known = m_table.list();
    QJsonArray& list = c.reply.list(u"breakpoints");
    for (const Entry& entry : wanted) {
        const QJsonObject state = describe(entry, known);
        list << state;
        // A later request may have replaced the group meanwhile.
        Group& group = m_groups[name];
        if (const auto kept = std::ranges::find(group, entry.id, &Entry::id); kept != group.end()) {
            kept->reported = state;
        }
    }
    co_return Unit{};
}

QJsonObject Breakpoints::describe(const Entry& entry, const QVector<UserBreakpoint>& known) const {
    const auto found = std::ranges::find(known, entry.sessionId, &UserBreakpoint::id);
    QString problem = entry.problem + entry.refusal;
    bool pending = false;
    if (found != known.end()) {
        pending = found->pending && found->refused.isEmpty() && found->enabled;
        if (!found->enabled) {
            problem = u"Disabled in the debug console."_s;
        } else if (!pending) {
            problem = found->refused;
        } else if (m_adapter.session.ranks().jobExists()) {
            problem = u"No loaded code has this location yet."_s;
        } else {
            problem = u"It is set when the ranks start."_s;
        }
    } else if (entry.sessionId != 0) {
        problem = entry.spec.kind == BreakpointKind::Watch ? u"The watchpoint has ended."_s
                                                           : u"Deleted in the debug console."_s;
    }
    QJsonObject object{{u"id"_s, entry.id}, {u"verified"_s, problem.isEmpty()}};
    if (!problem.isEmpty()) {
        object[u"message"] = problem;
        object[u"reason"] = pending ? u"pending"_s : u"failed"_s;
    }
    if (!entry.path.isEmpty()) {
        const int line =
            found != known.end() && !found->pending && found->line > 0 ? found->line : entry.line;
        object[u"line"] = line - 1 + m_adapter.client.firstLine();
    }
    return object;
}

void Breakpoints::reportChanges() {
    const QVector<UserBreakpoint> known = m_table.list();
    for (auto& [name, group] : m_groups) {
        for (Entry& entry : group) {
            const QJsonObject state = describe(entry, known);
            if (!entry.reported.isEmpty() && std::exchange(entry.reported, state) != state) {
                m_adapter.client.notify(u"breakpoint"_s,
                                        {{u"reason"_s, u"changed"_s}, {u"breakpoint"_s, state}});
            }
        }
    }
}

} // namespace stopline::app::dap
