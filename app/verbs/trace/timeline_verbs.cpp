// One-sided transfers and time spans of the whole recording.
#include "app/dispatch/context.h"
#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString transferText(const Timeline& timeline, const Transfer& transfer) {
    const auto place = [&](CallRef call, bool end) {
        const Call data = timeline.call(call);
        return u"[%1] %2 %3"_s.arg(rankText(call.rank))
            .arg(end && data.end.value() != 0 ? data.end.value() : data.begin.value())
            .arg(functionText(timeline.details(call.rank, data.beginDetails).function));
    };
    QString text = place(transfer.call, false) + u" -> "_s + rankText(transfer.target);
    text += transfer.bytesOut > 0 ? u"  puts "_s + bytesText(transfer.bytesOut) : QString();
    text += transfer.bytesIn > 0 ? u"  gets "_s + bytesText(transfer.bytesIn) : QString();
    const auto add = [&](const QString& what, const MaybeCall& call, bool end) {
        text += call ? u"  %1 %2"_s.arg(what, place(*call, end)) : QString();
    };
    add(u"opened"_s, transfer.exposed, false);
    add(u"local"_s, transfer.local, true);
    add(u"remote"_s, transfer.remote, true);
    add(u"seen"_s, transfer.seen, true);
    return text;
}

QJsonObject transferJson(Uses<RecordingApi> session, const Transfer& transfer) {
    return {
        {u"call"_s, callJson(session, transfer.call)},      {u"target"_s, toJson(transfer.target)},
        {u"bytesPut"_s, qint64(transfer.bytesOut)},         {u"bytesGot"_s, qint64(transfer.bytesIn)},
        {u"opened"_s, callJson(session, transfer.exposed)}, {u"local"_s, callJson(session, transfer.local)},
        {u"remote"_s, callJson(session, transfer.remote)},  {u"seen"_s, callJson(session, transfer.seen)}};
}

Task<> transfersVerb(Context& c) {
    const Timeline& timeline = c.session.recording().timeline();
    std::vector<Transfer> all;
    for (std::uint32_t i = 0; i < timeline.transferCount(); ++i) {
        if (const Transfer transfer = timeline.transfer(TransferIndex{i}); transfer.target.value() >= 0) {
            all.push_back(transfer);
        }
    }
    std::ranges::sort(all, {}, &Transfer::call); // they are stored in the order in which the traces arrived
    QJsonArray& list = c.reply.list(u"transfers");
    for (const Transfer& transfer : all) {
        c.print(transferText(timeline, transfer));
        if (c.options().longLists) {
            list << transferJson(c.session, transfer);
        }
    }
    if (all.empty()) {
        c.print(u"no transfers"_s);
    }
    co_return Unit{};
}

QString secondsText(TimeNs time) {
    return QString::number(static_cast<double>(time) * 1e-9, 'f', 3);
}

void printTimeSpan(Context& c, RankId rank) {
    const Timeline& timeline = c.session.recording().timeline();
    const EventIndex first = timeline.firstEvent(rank);
    const EventIndex last = timeline.lastEvent(rank);
    const TimeNs from = timeline.axisTime(rank, first);
    const TimeNs to = timeline.axisTime(rank, last);
    QString text = u"%1 events from %2 to %3"_s.arg(last.value()).arg(secondsText(from), secondsText(to));
    if (first.value() > 1) {
        text += u"; history starts at event %1"_s.arg(first.value());
    }
    QJsonArray held;
    for (const Timeline::HeldSpan& span : timeline.heldSpans(rank)) {
        text += u"; held for %1 at %2 after event %3"_s
                    .arg(secondsText(span.end - span.begin), secondsText(span.begin))
                    .arg(span.event.value());
        held << QJsonObject{{u"event"_s, toJson(span.event)},
                            {u"fromNs"_s, qint64(span.begin)},
                            {u"toNs"_s, qint64(span.end)}};
    }
    c.print(rank, text);
    c.reply.list(u"ranks") << QJsonObject{{u"rank"_s, toJson(rank)},      {u"firstEvent"_s, toJson(first)},
                                          {u"lastEvent"_s, toJson(last)}, {u"fromNs"_s, qint64(from)},
                                          {u"toNs"_s, qint64(to)},        {u"held"_s, held}};
}

Task<> timesVerb(Context& c) {
    const Timeline& timeline = c.session.recording().timeline();
    c.reply.list(u"ranks");
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        printTimeSpan(c, RankId(rank));
    }
    qint64 matched = 0;
    qint64 backwards = 0;
    for (const Message& message : timeline.messages()) {
        if (message.state == MessageState::Matched) {
            ++matched;
            const TimeNs sent = timeline.axisTime(message.send->rank, timeline.call(*message.send).begin);
            const TimeNs got = timeline.axisTime(message.done->rank, timeline.call(*message.done).end);
            backwards += got < sent ? 1 : 0;
        }
    }
    c.print(u"cut out, as all ranks were held: "_s + secondsText(timeline.cutOut()));
    c.print(u"messages received: %1, of these before they were sent: %2"_s.arg(matched).arg(backwards));
    c.reply.set(u"cutOutNs", qint64(timeline.cutOut()));
    c.reply.set(u"received", matched);
    c.reply.set(u"backward", backwards);
    co_return Unit{};
}

} // namespace

void addTimelineVerbs(Registry& registry) {
    registry.add({.usage = u"transfers",
                  .help = u"list one-sided transfers with the calls that open and complete them",
                  .example = u"transfers",
                  .handler = transfersVerb});
    registry.add(
        {.usage = u"times",
         .help = u"print each rank's time span and held spans in seconds, and count backward messages",
         .example = u"times",
         .handler = timesVerb});
}

} // namespace stopline::app
