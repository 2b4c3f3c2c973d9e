#include "app/verbs/trace/communicators.h"

#include "app/dispatch/needed_events.h"
#include "app/verbs/json_values.h"
#include "replay/analyses/checks/findings/finding.h"
#include "replay/debugger/session/language/language.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/communicator_log.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// A value that may be the handle of a communicator.
struct CommHandle {
    std::uint64_t number = 0;
    CommIndex predefined = kNoComm; ///< if the value says so
    bool fortran = false;           ///< one of the small numbers of Open MPI, or any of MPICH
    bool onlyByName = false;        ///< its type is a plain integer
};

/// Empty if gdb refuses it.
Task<QString> gdbOutput(Context& c, RankId rank, QString command) {
    const Result<QString> answer = co_await c.tryAsk(c.session.inspector().gdbCommand(rank, command));
    co_return answer ? answer.value() : QString();
}

Task<QString> typeOfExpression(Context& c, RankId rank, QString expression) {
    const Result<mi::ValueTree> opened =
        co_await c.tryAsk(c.session.inspector().openValue(rank, FrameId(), expression));
    if (opened) {
        c.session.inspector().closeValue(rank, opened.value().handle);
    }
    co_return opened ? opened.value().type : QString();
}

/// "comm", "grid%row_comm" and "comm2d", but not "comm_size", "ncomm" or "command".
bool namesCommunicator(const QString& expression) {
    static const QRegularExpression name(
        uR"((?:^|[%:])(?!n_?comm|\w*(?:size|rank|count|num|time|len))\w*comm(?!on|and|ent|it)\w*(?:\([^()]*\))?(?:%mpi_val)?$)"_s,
        QRegularExpression::CaseInsensitiveOption);
    return expression.trimmed().contains(name);
}

CommIndex communicatorOfSymbol(const QString& symbol) {
    if (symbol == u"ompi_mpi_comm_world") {
        return kCommWorld;
    }
    return symbol == u"ompi_mpi_comm_self" ? kCommSelf : kNoComm;
}

Task<std::optional<CommHandle>> handleIn(Context& c, RankId rank, QString expression, QString value) {
    static const QRegularExpression python(u"^<(Comm|(Intra|Inter|Topo|Cart|Graph|Distgraph)comm)>$"_s);
    static const QRegularExpression modern(u"^\\( mpi_val = (-?\\d+) \\)$"_s);
    static const QRegularExpression plain(u"^(?:@?0x\\w+:\\s+)?(?:(0x[0-9a-f]+)|(-?\\d+))(?: <(\\w+)>)?$"_s);
    if (value.contains(python)) {
        const QString question =
            u"(lambda c, m: 1 if c == m.COMM_WORLD else 2 if c == m.COMM_SELF else id(c))"
            u"((%1), __import__('sys').modules['mpi4py.MPI'])"_s.arg(expression);
        const Result<EvaluatedValue> answer =
            co_await c.tryAsk(c.session.inspector().evaluate(rank, FrameId(), question));
        const quint64 object = answer ? answer.value().text.toULongLong() : 0;
        if (object == 1 || object == 2) {
            co_return std::optional(CommHandle{0, object == 1 ? kCommWorld : kCommSelf});
        }
        // The handle follows the two words with which every Python object begins.
        const QString command = u"x/a %1 + 16"_s.arg(object);
        value = co_await gdbOutput(c, rank, command);
    }
    if (value == u"MPI_COMM_WORLD" || value == u"MPI_COMM_SELF") {
        co_return std::optional(CommHandle{0, value == u"MPI_COMM_WORLD" ? kCommWorld : kCommSelf});
    }
    std::optional<CommHandle> handle;
    const QRegularExpressionMatch wrapped = modern.match(value);
    const QRegularExpressionMatch number = plain.match(value.trimmed());
    if (wrapped.hasMatch() && !fortranLanguage().assigns(expression)) {
        const QString type = co_await typeOfExpression(c, rank, expression);
        if (type.endsWith(u"mpi_comm", Qt::CaseInsensitive)) {
            handle = {std::uint32_t(wrapped.captured(1).toInt()), kNoComm, true};
        }
    } else if (number.hasCaptured(1)) {
        const QString symbol = number.captured(3);
        handle = {number.captured(1).toULongLong(nullptr, 16), communicatorOfSymbol(symbol)};
    } else if (number.hasCaptured(2)) {
        constexpr std::uint32_t kFirstOfMpich = 1U << 30U;
        const auto bits = std::uint32_t(number.captured(2).toInt());
        const FrameId frame = currentFrame(c.session.inspector(), c.session.ranks().rank(rank));
        if (bits >= kFirstOfMpich ||
            (frame.language == LanguageId::Fortran && namesCommunicator(expression))) {
            handle = {bits, kNoComm, true, bits < kFirstOfMpich};
        }
    }
    co_return handle;
}

Task<CommIndex> predefinedCommunicator(Context& c, RankId rank, CommHandle handle) {
    constexpr std::uint32_t kWorldOfMpich = 0x44000000;
    if (handle.predefined != kNoComm) {
        co_return handle.predefined;
    }
    constexpr std::uint64_t kWorldOfAbi = 0x101; // no object of another MPI has such an address
    if (!handle.fortran && handle.number - kWorldOfAbi <= 1) {
        co_return handle.number == kWorldOfAbi ? kCommWorld : kCommSelf;
    }
    // In both, the number of MPI_COMM_SELF follows that of MPI_COMM_WORLD.
    const bool ofOpenMpi = handle.fortran && handle.number <= 1;
    if (!ofOpenMpi && std::uint32_t(handle.number) - kWorldOfMpich > 1) {
        co_return kNoComm;
    }
    const QString library = ofOpenMpi ? u"libstopline-mpi-openmpi"_s : u"libstopline-mpi-mpich"_s;
    const QString command = u"info sharedlibrary "_s + library;
    const QString loaded = co_await gdbOutput(c, rank, command);
    if (!loaded.contains(library)) {
        co_return kNoComm;
    }
    co_return handle.number % 2 == 0 ? kCommWorld : kCommSelf;
}

} // namespace

ShownCommunicator showCommunicator(const Timeline& timeline, const CommunicatorLog& log, RankId rank,
                                   CommIndex comm, EventIndex event) {
    if (comm == kNoComm || timeline.comm(rank, comm).kind >= trace::CommKind::Window) {
        return {};
    }
    const trace::CommInfo& info = timeline.comm(rank, comm);
    const QString name = log.nameOf(comm, event);
    ShownCommunicator shown{commText(comm), {{u"number"_s, qint64(comm.value())}}};
    if (!name.isEmpty()) {
        shown.text += u" \"%1\""_s.arg(name.simplified());
    }
    if (!name.isEmpty() || comm == kCommWorld || comm == kCommSelf) {
        shown.json.insert(u"name", name.isEmpty() ? commText(comm) : name);
    }
    const auto addGroup = [&shown](const QString& word, QStringView key,
                                   const std::vector<std::int32_t>& group) {
        if (!group.empty()) {
            QVector<RankId> ranks;
            std::ranges::transform(group, std::back_inserter(ranks),
                                   [](std::int32_t one) { return RankId(one); });
            shown.text += u" %1 %2"_s.arg(word, ranksPhrase(ranks));
            shown.json.insert(key, toJson(ranks));
        }
    };
    addGroup(u"of"_s, u"members", info.members);
    addGroup(u"with"_s, u"remote", info.remote);
    return shown;
}

Task<ShownCommunicator> communicatorIn(Context& c, RankId rank, QString expression, QString value) {
    const std::optional<CommHandle> handle = co_await handleIn(c, rank, expression, value);
    const EventIndex event = c.session.ranks().rank(rank).place.event;
    if (!handle || c.session.ranks().rank(rank).untraced || event.value() < 2) {
        co_return ShownCommunicator();
    }
    CommIndex comm = co_await predefinedCommunicator(c, rank, *handle);
    if (c.session.recording().timeline().isPartial()) {
        co_await loadAllEvents(c); // The description names the call that has made the communicator.
    }
    const Timeline& timeline = c.session.recording().timeline();
    if (rank.value() >= timeline.rankCount() || timeline.lastEvent(rank).value() < 2) {
        co_return ShownCommunicator();
    }
    const CommunicatorLog& log = c.session.recording().communicators(rank);
    auto made = log.creationOf(handle->number, handle->fortran, event);
    // A word of a Python object has a handle of MPICH in its lower half.
    made =
        made || !value.startsWith(u'<') ? made : log.creationOf(std::uint32_t(handle->number), false, event);
    if (made && *made >= timeline.firstEvent(rank) && *made <= timeline.lastEvent(rank)) {
        comm = timeline.sharedDetails(rank, timeline.eventDetails(rank, *made))->newComm;
    }
    ShownCommunicator shown = showCommunicator(timeline, log, rank, comm, event);
    if (handle->onlyByName && !shown.text.isEmpty()) {
        shown.text.prepend(u"as a handle: ");
    }
    co_return shown;
}

} // namespace stopline::app
