#include "replay/analyses/explain/comparison/wrong_operand.h"

#include "replay/analyses/explain/inquest/trail.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/search_requests.h"

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// The last links of a chain, which have one value. The first one has written the operand.
QVector<OriginLink> wayOfLastValue(const QVector<OriginLink>& links) {
    qsizetype first = links.size();
    while (first > 0 && links[first - 1].value == links.last().value) {
        --first;
    }
    return links.mid(first);
}

class WrongOperand {
  public:
    WrongOperand(Inquest& inquest, explain::Verdict& verdict, QVector<OriginLink> links)
        : m_inquest(inquest), m_verdict(verdict), m_links(std::move(links)), m_bad(wayOfLastValue(m_links)),
          m_good(wayOfLastValue(inquest.goodRun->chain().links)) {
        m_links.resize(m_links.size() - m_bad.size());
    }

    [[nodiscard]] bool exists() const {
        return !m_links.isEmpty() && !m_good.isEmpty() && !m_bad.last().isReduction &&
               m_bad.last().value != m_good.last().value;
    }

    void addWriters() {
        const auto isAtWriter = std::bind_front(isSameLine, m_bad.first().location);
        const auto writerOf = [](const OriginLink& link) {
            return u"%1, %2%3"_s.arg(link.value, link.deed(),
                                     link.location.known() ? u" at "_s + link.placeText() : QString());
        };
        m_verdict.claim += u" The statement at %1 reads %2. In the good run it reads %3."_s.arg(
            m_links.last().placeText(), writerOf(m_bad.first()), writerOf(m_good.first()));
        if (m_bad.first().location.known() &&
            std::ranges::none_of(m_verdict.steps, isAtWriter, &Step::location)) {
            m_verdict.add(Step::of(m_bad.first(), Step::Role::Input));
        }
    }

    Task<bool> blameOtherMessage() {
        const auto received = std::ranges::find(m_bad, seek::Link::Kind::Received, &OriginLink::kind);
        if (m_bad.end() - received < 2) {
            co_return false;
        }
        const Timeline& timeline = m_inquest.timeline();
        const std::vector<MessageIndex> messages = deliveriesAround(*received);
        const auto send = timeline.callAt(received[1].rank, received[1].event);
        const auto own = std::ranges::find_if(
            messages, [&](MessageIndex one) { return send && messageAt(one).send == MaybeCall(*send); });
        if (own == messages.end()) {
            co_return false;
        }
        const std::string& good = m_good.last().cell.bytes;
        const std::string data = co_await dataOf(*own);
        for (const MessageIndex other : messages) {
            if (other == *own || good.empty() || messageAt(other).bytes != data.size()) {
                continue;
            }
            const std::string rival = co_await dataOf(other);
            for (std::size_t at = 0; at < std::min(data.size(), rival.size()); at += good.size()) {
                if (data.compare(at, good.size(), received->cell.bytes) == 0 &&
                    good.find_first_not_of('\0') != std::string::npos &&
                    experiment::areClose(good, rival.substr(at, good.size()))) {
                    blameReceives(messageAt(*own), messageAt(other));
                    co_return true;
                }
            }
        }
        co_return false;
    }

    Task<bool> blameRareStore(NumberComparison& numbers) {
        const OriginLink& writer = m_good.first();
        if (writer.kind < seek::Link::Kind::Copied || writer.kind > seek::Link::Kind::Assigned ||
            std::ranges::count(m_bad, writer.placeText(), &OriginLink::placeText) != 0) {
            co_return false;
        }
        const std::vector<RareStore> rare =
            co_await numbers.findRareStores(parting::Run::Good, writer.rank, writer.event.value(), false);
        const auto same = std::ranges::find(rare, writer.placeText(),
                                            [](const RareStore& one) { return lineText(one.location); });
        if (same == rare.end()) {
            co_return false;
        }
        restate(same->claim(), Blame::Cause);
        m_verdict.add({.role = Step::Role::Cause,
                       .rank = m_links.last().rank,
                       .location = same->location,
                       .text = u"stores %1 only in the good run"_s.arg(writer.value)});
        co_return true;
    }

  private:
    [[nodiscard]] Message messageAt(MessageIndex index) const {
        return m_inquest.timeline().messages()[index.value()];
    }

    /// Those of the same exchange, which the rank has before it reads the operand.
    [[nodiscard]] std::vector<MessageIndex> deliveriesAround(const OriginLink& received) const {
        constexpr std::uint64_t kNearEvents = 16;
        const Timeline& timeline = m_inquest.timeline();
        const std::uint64_t own = received.event.value();
        std::vector<MessageIndex> found;
        for (std::uint64_t event = std::max(own, kNearEvents + 2) - kNearEvents;
             event <= std::min(own + kNearEvents, m_links.last().event.value()); event += 2) {
            if (const auto call = timeline.callAt(received.rank, EventIndex(event))) {
                for (const MessageIndex index : timeline.messagesOf(*call)) {
                    const Message one = messageAt(index);
                    found.insert(found.end(), one.send && one.post && one.done == MaybeCall(*call) ? 1 : 0,
                                 index);
                }
            }
        }
        return found;
    }

    Task<std::string> dataOf(MessageIndex message) {
        const Sender sender = senderOf(m_inquest.timeline(), message);
        const std::vector<seek::PayloadPart> parts =
            co_await m_inquest.ask(sender.rank, questions::callData(sender.element));
        std::string bytes = parts.empty() ? std::string() : parts.front().bytes;
        co_return bytes;
    }

    void blameReceives(const Message& own, const Message& other) {
        QString claim =
            u"The wrong value comes from the first of these receives. The second gets the good value, at the same position of its message."_s;
        if (own.sender == other.sender && own.tag == other.tag && own.commId == other.commId) {
            claim += u" Both messages come from rank %1 with tag %2, so only their order tells them apart."_s
                         .arg(rankText(own.sender))
                         .arg(own.tag);
        }
        restate(claim, Blame::Either);
        for (const auto& [message, value] :
             {std::pair(&own, m_bad.last().value), {&other, m_good.last().value}}) {
            m_verdict.add(m_inquest.stepAt(*message->post, Step::Role::Cause, u"receives "_s + value));
            m_verdict.add(m_inquest.stepAt(*message->send, Step::Role::Input, u"sends "_s + value));
        }
    }

    void restate(const QString& claim, Blame blame) {
        m_verdict = {.claim = claim, .blame = blame, .commands = m_verdict.commands};
        for (const OriginLink& link : std::views::reverse(m_links)) {
            m_verdict.add(Step::of(link, Step::Role::Effect));
        }
    }

    Inquest& m_inquest;
    explain::Verdict& m_verdict;
    QVector<OriginLink> m_links; ///< up to the reader
    const QVector<OriginLink> m_bad;
    const QVector<OriginLink> m_good;
};

} // namespace

Task<> explainWrongOperand(Inquest& inquest, NumberComparison& numbers, explain::Verdict& verdict) {
    constexpr int kMostCopies = 8;
    Trail trail{inquest.session.origin.chain()};
    trail.chain.compares = false;
    for (int copies = 0; copies < kMostCopies;
         ++copies) { // a factor of 1 or an operand of 0 also passes a value on
        QVector<OriginChoice> sources = trail.values();
        sources.removeIf(
            [&trail](const OriginChoice& one) { return one.scalar.text() != trail.end().value; });
        if (sources.size() != 1 || trail.end().isReduction) {
            break;
        }
        co_await extend(inquest, trail, sources.first());
    }
    WrongOperand operand(inquest, verdict, trail.chain.links);
    if (!operand.exists()) {
        co_return Unit{};
    }
    if (verdict.blame == Blame::None) {
        const bool isSwapped = co_await operand.blameOtherMessage();
        if (!isSwapped) {
            co_await operand.blameRareStore(numbers);
        }
    }
    operand.addWriters();
    co_return Unit{};
}

} // namespace stopline::replay
