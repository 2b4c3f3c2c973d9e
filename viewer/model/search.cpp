#include "viewer/model/search.h"

#include "gdbmi/base/quantities/quantities.h"
#include "viewer/model/call_text.h"
#include "viewer/model/diagram_model.h"

#include <QStringList>

#include <algorithm>
#include <array>

using namespace Qt::StringLiterals;

namespace stopline::viewer {

using replay::CallIndex;
using replay::CallRef;

SearchQuery::SearchQuery(const QString& text) {
    const QStringList words = text.toLower().simplified().split(u' ', Qt::SkipEmptyParts);
    for (qsizetype i = 0; i < words.size(); ++i) {
        QString word = words[i];
        // "tag 5" is "tag=5".
        if (const QString both = word + u'=' + words.value(i + 1);
            parse(word).kind == Kind::Function && parse(both).kind != Kind::Function) {
            word = both;
            ++i;
        }
        // "size>4 kib" is one condition.
        if (const QString both = word + u' ' + words.value(i + 1); i + 1 < words.size()) {
            if (const Word sized = parse(both); sized.kind == Kind::Size && sized.problem.isEmpty()) {
                word = both;
                ++i;
            }
        }
        m_words.push_back(parse(word));
    }
}

QString SearchQuery::problem() const {
    const auto wrong = std::ranges::find_if_not(m_words, &QString::isEmpty, &Word::problem);
    return wrong == m_words.end() ? QString() : wrong->problem;
}

SearchQuery::Word SearchQuery::parse(const QString& word) {
    struct Plain {
        const char16_t* text;
        Kind kind;
    };
    static constexpr std::array<Plain, 8> kPlain{{{u"unmatched", Kind::Unmatched},
                                                  {u"pending", Kind::Unmatched},
                                                  {u"wildcard", Kind::Wildcard},
                                                  {u"race", Kind::Race},
                                                  {u"races", Kind::Race},
                                                  {u"error", Kind::Error},
                                                  {u"unfinished", Kind::Unfinished},
                                                  {u"poll", Kind::Poll}}};
    for (const Plain& plain : kPlain) {
        if (word == QStringView(plain.text)) {
            return {plain.kind, Compare::Equal, 0, {}};
        }
    }
    static constexpr std::array<Plain, 7> kValued{{{u"tag", Kind::Tag},
                                                   {u"peer", Kind::Peer},
                                                   {u"to", Kind::To},
                                                   {u"from", Kind::From},
                                                   {u"rank", Kind::Rank},
                                                   {u"comm", Kind::Comm},
                                                   {u"size", Kind::Size}}};
    for (const Plain& valued : kValued) {
        const QStringView name(valued.text);
        if (word.size() <= name.size() + 1 || !word.startsWith(name)) {
            continue;
        }
        const QChar sign = word[name.size()];
        if (sign != u'=' && sign != u':' && sign != u'<' && sign != u'>') {
            continue;
        }
        const QString value = word.mid(name.size() + 1);
        const Compare compare = sign == u'<'   ? Compare::Less
                                : sign == u'>' ? Compare::Greater
                                               : Compare::Equal;
        if (valued.kind == Kind::Comm && (value == "world"_L1 || value == "self"_L1)) {
            return {valued.kind, compare, value == "world"_L1 ? 0 : 1, {}};
        }
        if (valued.kind == Kind::Size) {
            const auto bytes = quantity::bytesOf(value.toStdString());
            if (bytes || !bytes.error().empty()) {
                return {.kind = Kind::Size, .compare = compare, .number = std::int64_t(bytes.value_or(0)),
                        .problem = QString::fromStdString(bytes.error_or(std::string()))};
            }
        }
        bool isNumber = false;
        if (const std::int64_t number = value.toLongLong(&isNumber); isNumber && valued.kind != Kind::Size) {
            return {valued.kind, compare, number, {}};
        }
    }
    return {Kind::Function, Compare::Equal, 0, word};
}

bool SearchQuery::holds(const Word& word, const replay::Timeline& timeline, CallRef ref,
                        const RaceIndex* races) {
    const replay::Call& call = timeline.call(ref);
    const replay::DetailsPtr beginOwner = timeline.sharedDetails(ref.rank, call.beginDetails);
    const trace::EventDetails& begin = *beginOwner;
    const auto compare = [&word](std::int64_t value) {
        return word.compare == Compare::Less      ? value < word.number
               : word.compare == Compare::Greater ? value > word.number
                                                  : value == word.number;
    };
    const auto peer = [&](std::int32_t p) {
        return p >= 0 && compare(worldRank(timeline, ref.rank, begin.comm, p));
    };
    const auto anyMessage = [&](auto&& predicate) {
        for (const replay::MessageIndex index : timeline.messagesOf(ref)) {
            if (predicate(timeline.messages()[index.value()])) {
                return true;
            }
        }
        return false;
    };
    switch (word.kind) {
    case Kind::Function:
        return functionText(timeline, ref).contains(word.text, Qt::CaseInsensitive);
    case Kind::Tag:
        return (begin.sendTag >= 0 && compare(begin.sendTag)) ||
               (begin.recvTag >= 0 && compare(begin.recvTag));
    case Kind::Peer:
        return peer(begin.sendPeer) || peer(begin.recvPeer);
    case Kind::To:
        return peer(begin.sendPeer);
    case Kind::From:
        return peer(begin.recvPeer) || anyMessage([&](const replay::Message& m) {
                   return m.post == ref && m.sender.value() >= 0 && compare(m.sender.value());
               });
    case Kind::Rank:
        return compare(ref.rank.value());
    case Kind::Comm:
        return begin.comm != kNoComm && compare(std::int64_t(begin.comm.value()));
    case Kind::Size:
        return (begin.sendPeer != kNoPeer && compare(std::int64_t(begin.sendBytes))) ||
               anyMessage([&](const replay::Message& m) { return m.send && compare(std::int64_t(m.bytes)); });
    case Kind::Unmatched:
        return anyMessage([](const replay::Message& m) {
            return m.state != replay::MessageState::Matched && m.state != replay::MessageState::Cancelled &&
                   m.state != replay::MessageState::Early;
        });
    case Kind::Wildcard:
        return begin.recvPeer == kAnySource || begin.recvTag == kAnyTag;
    case Kind::Race:
        return races != nullptr && races->races(ref);
    case Kind::Error:
        return call.end != EventIndex{0} && timeline.sharedDetails(ref.rank, call.endDetails)->error != trace::ErrorClass::Success;
    case Kind::Unfinished:
        return call.end == EventIndex{0};
    case Kind::Poll:
        return trace::isPoll(trace::functionClass(begin.function));
    }
    return false;
}

bool SearchQuery::matches(const replay::Timeline& timeline, CallRef call,
                          const RaceIndex* races) const {
    for (const Word& word : m_words) {
        if (!holds(word, timeline, call, races)) {
            return false;
        }
    }
    return !m_words.empty();
}

std::optional<CallRef> SearchQuery::next(const DiagramModel& model, std::optional<CallRef> from,
                                         bool forward) const {
    if (model.timeline() == nullptr || m_words.empty()) {
        return std::nullopt;
    }
    SearchRun run(*this, model, from, forward);
    run.advance({});
    return run.found();
}

SearchRun::SearchRun(SearchQuery query, const DiagramModel& model, std::optional<CallRef> from, bool forward)
    : m_query(std::move(query)), m_model(&model), m_from(from && model.knows(*from) ? from : std::nullopt),
      m_forward(forward), m_cursor(cursor(m_from)) {}

replay::CallCursor SearchRun::cursor(std::optional<CallRef> from) const {
    using Direction = replay::CallCursor::Direction;
    return {*m_model->timeline(), {}, m_model->filter(), from, m_forward ? Direction::Forward : Direction::Backward};
}

bool SearchRun::advance(replay::Deadline deadline) {
    const auto visit = [this](CallRef call) {
        if (m_model->knows(call) && m_query.matches(*m_model->timeline(), call, &m_model->races())) {
            m_found = call;
        }
        return !m_found && call != m_from;
    };
    while (m_cursor.advance(deadline, visit)) {
        if (m_found || !m_from || std::exchange(m_wrapped, true)) {
            return true;
        }
        m_cursor = cursor(std::nullopt);
    }
    return false;
}

} // namespace stopline::viewer
