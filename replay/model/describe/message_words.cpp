#include "replay/model/describe/message_words.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"

using namespace Qt::StringLiterals;

namespace stopline::replay {

namespace {

QString brokenOffText(const QString& known, RankId rank) {
    return rank.value() < 0 ? known + u"; a recording broke off"_s
                            : u"%1; the recording of rank %2 broke off"_s.arg(known, rankText(rank));
}

} // namespace

QString messageLabelText(const Message& message) {
    const auto rank = [](RankId id) { return id.value() < 0 ? u"?"_s : rankText(id); };
    QString text = u"%1 → %2, %3"_s.arg(rank(message.sender), rank(message.receiver), tagText(message.tag));
    if (message.send) {
        text += u", "_s + bytesText(message.bytes);
    }
    return text;
}

QString messageStateText(const Timeline& timeline, const Message& message) {
    if (const auto rank = timeline.halfLostBy(message)) {
        const QString ofReceive = message.done ? QStringLiteral("received") : QStringLiteral("receive waits");
        const QString known = message.state == MessageState::Unreceived ? QStringLiteral("sent") : ofReceive;
        return brokenOffText(known, *rank);
    }
    switch (message.state) {
    case MessageState::Matched:
        return QStringLiteral("received");
    case MessageState::Posted:
        return QStringLiteral("receive posted, not complete");
    case MessageState::Unreceived:
        return QStringLiteral("sent, not received");
    case MessageState::Unsent:
        return QStringLiteral("receive waits, not sent");
    case MessageState::Cancelled:
        return QStringLiteral("cancelled");
    case MessageState::Early:
        return message.send ? QStringLiteral("received before the start of the history")
                            : QStringLiteral("sent before the start of the history");
    }
    return {};
}

QString messageStateText(const Timeline& timeline, const Message& message, CallRef seenFrom) {
    const bool sender = message.send && *message.send == seenFrom;
    if (const auto rank = timeline.halfLostBy(message)) {
        const QString ofReceive = message.done ? u"received"_s : u"posted"_s;
        const QString known = sender ? u"sent"_s : ofReceive;
        return brokenOffText(known, *rank);
    }
    switch (message.state) {
    case MessageState::Matched:
        if (sender) {
            const auto& other = message.done ? message.done : message.post;
            return other ? u"matched with "_s + rankEventText(timeline, *other, true) : u"matched"_s;
        }
        return message.send ? u"matched with "_s + rankEventText(timeline, *message.send, false)
                            : u"matched"_s;
    case MessageState::Posted:
        if (sender) {
            return message.post ? u"pending: posted by "_s + rankEventText(timeline, *message.post, false) +
                                      u", not complete"_s
                                : u"pending"_s;
        }
        return message.send ? u"pending: sent by "_s + rankEventText(timeline, *message.send, false) +
                                  u", not complete"_s
                            : u"pending"_s;
    case MessageState::Unreceived:
        return u"pending: sent, no receive yet"_s;
    case MessageState::Unsent:
        return u"pending: posted, nothing sent yet"_s;
    case MessageState::Cancelled:
    case MessageState::Early:
        return messageStateText(timeline, message);
    }
    return {};
}

QString raceText(std::uint32_t races, std::uint32_t alternatives) {
    const QString others = alternatives == 1 ? u"1 other message could have come"_s
                                             : u"%1 other messages could have come"_s.arg(alternatives);
    return races == 1 ? u"raced: "_s + others : u"raced %1 times: up to %2"_s.arg(races).arg(others);
}

} // namespace stopline::replay
