// The recorded events and messages.
#include "app/dispatch/context.h"
#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "app/verbs/trace/communicators.h"
#include "app/verbs/trace/trace_report.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/completion_words.h"
#include "replay/model/recording/communicator_log.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

CallFacts fileFacts(Uses<RecordingApi, FindingApi> session, CallRef call) {
    const bool onFile = functionText(session.recording().timeline(), call).startsWith(u"MPI_File_");
    return onFile ? session.findings().factsOf(call) : CallFacts();
}

QString eventText(const Context& c, CallRef call, EventIndex event, const CompletionNames& names) {
    const Timeline& timeline = c.session.recording().timeline();
    const replay::DetailsPtr detailsOwner =
        timeline.sharedDetails(call.rank, timeline.eventDetails(call.rank, event));
    const trace::EventDetails& details = *detailsOwner;
    if (timeline.isBegin(call.rank, event)) {
        QString text = u"%1 begin %2"_s.arg(event.value()).arg(c.session.recording().callText(call));
        if (const QString place = fileFacts(c.session, call).filePlace; !place.isEmpty()) {
            text += u' ' + place;
        }
        if (details.thread != 0) {
            text += u" (MPI thread %1)"_s.arg(details.thread);
        }
        const SourceLocation location = c.session.recording().sourceOf(call);
        QString where = locationText(location, c.options().verbose);
        if (location.approximate && location.otherLines.empty()) {
            where += u" (approximate)"_s;
        }
        return where.isEmpty() ? text : text + u"  "_s + where;
    }
    QString text = u"%1 end   %2"_s.arg(event.value()).arg(functionText(details.function));
    if (details.status.source >= 0) {
        text += u" from %1 tag %2 %3"_s.arg(details.status.source)
                    .arg(details.status.tag)
                    .arg(bytesText(details.status.bytes));
    }
    const QString completed = completedText(timeline, call.rank, event, names);
    text += completed.isEmpty() ? QString() : u' ' + completed;
    if (!details.flag) {
        text += u" not yet"_s;
    }
    if (details.error != trace::ErrorClass::Success) { // of the call, after those of its requests
        text += (completed.isEmpty() ? u" error "_s : u"; error "_s) +
                errorText(details.error, details.errorCode);
    }
    return text;
}

/// One side of a call. A peer or tag that is a wildcard, or that the call does not have, is left out.
QJsonObject transferSideJson(int peer, int tag, std::uint64_t bytes) {
    QJsonObject object{{u"bytes"_s, qint64(bytes)}};
    if (peer >= 0) {
        object.insert(u"peer", peer);
    }
    if (tag >= 0) {
        object.insert(u"tag", tag);
    }
    return object;
}

QJsonObject eventJson(Uses<RecordingApi, FindingApi> session, CallRef call, EventIndex event) {
    const Timeline& timeline = session.recording().timeline();
    const replay::DetailsPtr detailsOwner =
        timeline.sharedDetails(call.rank, timeline.eventDetails(call.rank, event));
    const trace::EventDetails& details = *detailsOwner;
    const bool begin = timeline.isBegin(call.rank, event);
    QJsonObject object{{u"event"_s, toJson(event)},
                       {u"kind"_s, begin ? u"begin"_s : u"end"_s},
                       {u"function"_s, functionText(details.function)},
                       {u"thread"_s, details.thread},
                       {u"location"_s, toJson(session.recording().sourceOf(call))}};
    if (begin && (details.sendPeer != kNoPeer || details.sendBytes > 0)) {
        object.insert(u"send", transferSideJson(details.sendPeer, details.sendTag, details.sendBytes));
    }
    if (begin && (details.recvPeer != kNoPeer || details.recvBytes > 0)) {
        object.insert(u"receive", transferSideJson(details.recvPeer, details.recvTag, details.recvBytes));
    }
    if (const auto offset = begin ? fileFacts(session, call).fileOffset : std::nullopt) {
        object.insert(u"offset", qint64(*offset));
    }
    if (!begin && details.status.source >= 0) {
        object.insert(u"status",
                      transferSideJson(details.status.source, details.status.tag, details.status.bytes));
    }
    if (!begin && details.error != trace::ErrorClass::Success) {
        object.insert(u"error", errorText(details.error, details.errorCode));
    }
    return object;
}

Task<> eventsVerb(Context& c) {
    const RankId rank = co_await readRank(c.session, c.line.words.first());
    if (rank.value() >= c.session.recording().timeline().rankCount()) {
        co_return failure(u"nothing is recorded of rank "_s + rankText(rank));
    }
    const quint64 last = c.session.recording().timeline().lastEvent(rank).value();
    bool okFrom = true;
    bool okTo = true;
    const quint64 from = c.line.words.size() > 1 ? c.line.words.at(1).toULongLong(&okFrom) : 1;
    const quint64 to = std::min(last, c.line.words.size() > 2 ? c.line.words.at(2).toULongLong(&okTo) : last);
    if (!okFrom || !okTo || from < 1) {
        co_return failure(u"FROM and TO are event numbers from 1"_s);
    }
    // Lines are resolved in the background. Waiting for them keeps the output the same in every run.
    quint64 resolved = from;
    const auto linesKnown = [&] {
        for (; resolved <= to; ++resolved) {
            const auto call = c.session.recording().timeline().callAt(rank, EventIndex{resolved});
            if (call && locationText(c.session.recording().sourceOf(*call)).isEmpty()) {
                return false;
            }
        }
        return true;
    };
    co_await c.untilAtMost(linesKnown, std::chrono::seconds(2));
    const Timeline& timeline = c.session.recording().timeline();
    const RequestMakers makers(timeline, rank, EventIndex{to});
    CompletionNames names = completionNames(timeline, rank);
    names.maker = [&makers](EventIndex at, trace::RequestRef request) { return makers.maker(at, request); };
    c.reply.set(u"rank", toJson(rank));
    QJsonArray& list = c.reply.list(u"events");
    const CommunicatorLog& log = c.session.recording().communicators(rank);
    const quint64 firstKept = std::min<quint64>(timeline.firstEvent(rank).value(), to + 1);
    if (from < firstKept) {
        c.print(rank, u"events %1 to %2 are not available"_s.arg(from).arg(firstKept - 1));
    }
    for (quint64 number = std::max(from, firstKept); number <= to; ++number) {
        const EventIndex event{number};
        const auto call = timeline.callAt(rank, event);
        c.print(rank, call ? eventText(c, *call, event, names) : QString::number(number));
        if (!call) {
            continue;
        }
        const bool begin = timeline.isBegin(rank, event);
        const DetailsPtr details = timeline.sharedDetails(rank, timeline.eventDetails(rank, event));
        const CommIndex comm = begin ? details->comm : details->newComm;
        const ShownCommunicator shown =
            showCommunicator(timeline, log, rank, comm == kCommWorld ? kNoComm : comm, event);
        // Scripts compare the whole list, so they get further lines only for what the program has named.
        if (!shown.text.isEmpty() &&
            (c.options().interactive || c.options().verbose || !log.nameOf(comm, event).isEmpty())) {
            c.print(rank, (begin ? u"    on "_s : u"    made "_s) + shown.text);
        }
        if (c.options().longLists) {
            QJsonObject object = eventJson(c.session, *call, event);
            if (!shown.text.isEmpty()) {
                object.insert(u"communicator", shown.json);
            }
            list << object;
        }
    }
    co_return Unit{};
}

QString messageStateName(MessageState state) {
    switch (state) {
    case MessageState::Matched:
        return u"matched"_s;
    case MessageState::Posted:
        return u"posted"_s;
    case MessageState::Unreceived:
        return u"unreceived"_s;
    case MessageState::Unsent:
        return u"unsent"_s;
    case MessageState::Cancelled:
        return u"cancelled"_s;
    case MessageState::Early:
        return u"before-history"_s;
    }
    return {};
}

QJsonObject messageJson(Uses<RecordingApi> session, const Message& message) {
    return {{u"sender"_s, toJson(message.sender)},
            {u"receiver"_s, toJson(message.receiver)},
            {u"tag"_s, message.tag == kAnyTag ? QJsonValue() : message.tag},
            {u"bytes"_s, qint64(message.bytes)},
            {u"state"_s, messageStateName(message.state)},
            {u"send"_s, callJson(session, message.send)},
            {u"receive"_s, callJson(session, message.post)}};
}

Task<> messagesVerb(Context& c) {
    QJsonArray& list = c.reply.list(u"messages");
    if (c.line.rest == u"all") {
        for (const Message& message : c.session.recording().timeline().messages()) {
            c.print(openMessageText(c.session, message));
            if (c.options().longLists) {
                list << messageJson(c.session, message);
            }
        }
        co_return Unit{};
    }
    for (const OpenMessage& open : c.session.messages().openMessages()) {
        const QString text = openMessageText(c.session, open.message);
        QStringList parts{open.made ? text : u"later: "_s + text, open.made ? open.held : QString(),
                          open.gone};
        parts.removeAll(QString());
        c.print(parts.join(u"; "_s));
        QJsonObject object = messageJson(c.session, open.message);
        object.insert(u"later", !open.made);
        list << object;
    }
    reportCoverageOfEvents(c, list.isEmpty(), u"no open messages"_s);
    const QStringList deadlocks = c.session.messages().deadlocks();
    c.reply.text << deadlocks;
    c.reply.set(u"deadlocks", QJsonArray::fromStringList(deadlocks));
    co_return Unit{};
}

} // namespace

void addEventVerbs(Registry& registry) {
    registry.add(
        {.usage = u"events RANK [FROM [TO]]",
         .help = u"the recorded events of a rank",
         .example = u"events 0 1 20",
         .arguments = {arg::required(arg::Ranks), arg::optional(arg::Word), arg::optional(arg::Word)},
         .handler = eventsVerb});
    registry.add(
        {.usage = u"messages [all]",
         .help =
             u"list unmatched messages at the current places (\"later\": not yet replayed), or all messages",
         .example = u"messages all",
         .arguments = {arg::optional(arg::Word, u"all")},
         .spelling = Spelling::Keywords,
         .handler = messagesVerb});
}

} // namespace stopline::app
