#include "replay/analyses/checks/report/diagram_excerpt.h"

#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"

#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

class Excerpt {
  public:
    Excerpt(const Timeline& timeline, const Finding& finding) : m_timeline(timeline) {
        const bool atEnd = finding.kind == FindingKind::Deadlock || finding.kind == FindingKind::Timeout;
        for (const FindingSide& side : finding.sides) {
            if (side.call) {
                mark(*side.call);
            }
        }
        for (const RankId rank : atEnd ? finding.ranks : QVector<RankId>()) {
            if (timeline.callCount(rank) > 0) {
                mark({rank, CallIndex(timeline.callCount(rank) - 1)});
            }
        }
        for (const CallRef call : m_marked) {
            for (const CallRef partner : partnersOf(call)) {
                if (!m_rows.contains(partner.rank)) {
                    showAround(partner);
                }
            }
        }
        layOut();
    }

    [[nodiscard]] QString svg() const {
        int width = 0;
        QString links;
        QString boxes;
        for (const auto& [call, column] : m_columns) {
            width = std::max(width, left(call) + kColumnWidth);
            links += linksOf(call);
            boxes += box(call);
        }
        QString rows;
        for (const RankId rank : m_rows) {
            rows += uR"(<text class="rank" x="0" y="%1">rank %2</text><path class="row" d="M%3 %1H%4"/>)"_s
                        .arg(middle(rank))
                        .arg(rankText(rank))
                        .arg(kLabelWidth - 8)
                        .arg(width);
        }
        return m_rows.empty()
                   ? QString()
                   : uR"(<svg role="img" aria-label="Space-time diagram" width="%1" viewBox="0 0 %1 %2">%3</svg>)"_s
                         .arg(width)
                         .arg(int(m_rows.size()) * kRowHeight)
                         .arg(rows + links + boxes);
    }

  private:
    static constexpr int kLabelWidth = 70;
    static constexpr int kColumnWidth = 104;
    static constexpr int kBoxWidth = 84;
    static constexpr int kHalfBox = 11;
    static constexpr int kRowHeight = 54;

    void mark(CallRef call) {
        if (showAround(call)) {
            m_marked.insert(call);
        }
    }

    bool showAround(CallRef call) {
        constexpr std::size_t kMostRows = 8;
        constexpr std::uint32_t kBefore = 4;
        constexpr std::uint32_t kAfter = 2;
        if (m_rows.size() == kMostRows && !m_rows.contains(call.rank)) {
            return false;
        }
        m_rows.insert(call.rank);
        const std::uint32_t at = call.call.value();
        for (std::uint32_t i = at - std::min(at, kBefore);
             i <= at + kAfter && i < m_timeline.callCount(call.rank); ++i) {
            m_columns[{call.rank, CallIndex(i)}] = 0;
        }
        return true;
    }

    [[nodiscard]] std::vector<Message> messagesOf(CallRef call) const {
        std::vector<Message> messages;
        for (const MessageIndex index : m_timeline.messagesOf(call)) {
            Message& message = messages.emplace_back(m_timeline.messages()[index.value()]);
            message.done = message.done ? message.done : message.post;
        }
        return messages;
    }

    [[nodiscard]] std::vector<CallRef> membersWith(CallRef call) const {
        std::vector<CallRef> calls;
        if (const auto index = m_timeline.collectiveOf(call)) {
            for (const MaybeCall member : m_timeline.collectives()[index->value()].arrived) {
                if (member) {
                    calls.push_back(*member);
                }
            }
        }
        return std::ranges::count(calls, call) > 0 ? calls : std::vector<CallRef>();
    }

    [[nodiscard]] std::vector<CallRef> partnersOf(CallRef call) const {
        std::vector<CallRef> calls = membersWith(call);
        for (const Message& message : messagesOf(call)) {
            if (message.send && message.done) {
                calls.insert(calls.end(), {*message.send, *message.done});
            }
        }
        return calls;
    }

    [[nodiscard]] bool shown(MaybeCall call) const { return call && m_columns.contains(*call); }

    /// A receive is not left of its send, and a collective has one column. Collectives that did not
    /// synchronise can make that impossible; then each rank's calls just follow each other.
    void layOut() {
        for (std::size_t round = 0; round <= m_columns.size(); ++round) {
            if (!pushRight(true)) {
                return;
            }
        }
        for (auto& [call, column] : m_columns) {
            column = 0;
        }
        pushRight(false);
    }

    bool pushRight(bool acrossRanks) {
        bool moved = false;
        MaybeCall previous;
        for (auto& [call, column] : m_columns) {
            int least = 0;
            if (previous && previous->rank == call.rank) { // an empty column stands for omitted calls
                least = m_columns.at(*previous) + (previous->call.value() + 1 == call.call.value() ? 1 : 2);
            }
            for (const Message& message : messagesOf(call)) {
                least = acrossRanks && message.done == call && shown(message.send)
                            ? std::max(least, m_columns.at(*message.send))
                            : least;
            }
            for (const CallRef member : membersWith(call)) {
                least = acrossRanks && shown(member) ? std::max(least, m_columns.at(member)) : least;
            }
            moved = moved || least > column;
            column = std::max(column, least);
            previous = call;
        }
        return moved;
    }

    [[nodiscard]] int left(CallRef call) const { return kLabelWidth + m_columns.at(call) * kColumnWidth; }
    [[nodiscard]] int middle(RankId rank) const {
        return int(std::distance(m_rows.begin(), m_rows.find(rank))) * kRowHeight + kRowHeight / 2;
    }

    [[nodiscard]] QString box(CallRef call) const {
        constexpr qsizetype kMostLetters = 12;
        const Call recorded = m_timeline.call(call);
        const QString name = functionText(m_timeline, call).mid(4);
        const QString style = (m_marked.contains(call) ? u"marked"_s : u"call"_s) +
                              (recorded.end.value() == 0 ? u" open"_s : QString());
        return uR"svg(<g class="%1" transform="translate(%2 %3)"><title>event %4: %5</title><rect y="-%6" width="%7" height="%8" rx="3"/><text x="%9">%10</text></g>)svg"_s
            .arg(style)
            .arg(left(call))
            .arg(middle(call.rank))
            .arg(recorded.begin.value())
            .arg(detailsText(m_timeline.details(call.rank, recorded.beginDetails)))
            .arg(kHalfBox)
            .arg(kBoxWidth)
            .arg(2 * kHalfBox)
            .arg(kBoxWidth / 2)
            .arg(name.size() > kMostLetters ? name.left(kMostLetters - 1) + u'…' : name);
    }

    [[nodiscard]] QString linksOf(CallRef call) const {
        const auto line = [&](const QString& style, int from, RankId rank, int to, int gap) {
            const int down = rank > call.rank ? 1 : -1;
            return uR"(<path class="%1" d="M%2 %3L%4 %5"/>)"_s.arg(style)
                .arg(from)
                .arg(middle(call.rank) + down * kHalfBox)
                .arg(to)
                .arg(middle(rank) - down * gap);
        };
        QString text;
        const int start = left(call) + kBoxWidth / 4;
        for (const Message& message : messagesOf(call)) {
            if (message.send == call && shown(message.done)) {
                text += line(u"message"_s, start, message.done->rank, left(*message.done) + kBoxWidth * 3 / 4,
                             kHalfBox);
            } else if (message.send == call && !message.done && m_rows.contains(message.receiver)) {
                text +=
                    line(u"message open"_s, start, message.receiver, start + kBoxWidth * 7 / 8, kHalfBox + 6);
            }
        }
        for (const CallRef member : membersWith(call)) {
            if (shown(member) && member.rank > call.rank) {
                return text + line(u"collective"_s, left(call) + kBoxWidth / 2, member.rank,
                                   left(member) + kBoxWidth / 2, kHalfBox);
            }
        }
        return text;
    }

    const Timeline& m_timeline;
    std::set<RankId> m_rows;
    std::set<CallRef> m_marked;
    std::map<CallRef, int> m_columns;
};

} // namespace

QString diagramExcerpt(const Timeline& timeline, const Finding& finding) {
    return Excerpt(timeline, finding).svg();
}

} // namespace stopline::replay
