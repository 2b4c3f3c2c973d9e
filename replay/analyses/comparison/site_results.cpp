#include "replay/analyses/comparison/site_results.h"

#include "replay/analyses/comparison/reference_rank.h"
#include "replay/analyses/comparison/report.h"
#include "replay/analyses/comparison/short_list.h"

#include <algorithm>
#include <climits>

namespace stopline::compare {

using namespace Qt::StringLiterals;
using trace::Movement;

std::optional<RankId> resultHolder(const Operation& collective, int rankCount) {
    if (collective.key.kind != Operation::Kind::Collective || !collective.comm->remote.empty() ||
        std::ssize(collective.comm->members) != rankCount ||
        trace::functionName(collective.call.function).find("can") != std::string_view::npos) { // the scans
        return std::nullopt;
    }
    const int root = collective.key.peer;
    if (collective.movement == Movement::Reduce || collective.movement == Movement::Gather) {
        return RankId(root >= 0 && root < rankCount ? root : 0);
    }
    if (collective.movement == Movement::Broadcast && rankCount > 1) {
        return RankId(root == 0 ? 1 : 0);
    }
    return std::nullopt;
}

SiteResults::SiteResults(RunSource& good, RunSource& bad, const QStringList& ignored,
                         std::function<void()> tick)
    : m_good(good), m_comparesBroadcasts(good.rankCount() > 1 && bad.rankCount() > 1), m_ignored(ignored),
      m_tick(std::move(tick)), m_index(good, RankId(0), ignored) {
    const Uses goodUses = usesOf(good);
    pairSites(goodUses, usesOf(bad));
}

SiteResults::SiteId SiteResults::idOf(const Operation& collective) {
    const replay::SiteText& text = collective.call.site->text;
    return {text.file.substr(text.file.rfind('/') + 1), text.function, collective.key.name, text.line};
}

SiteResults::Uses SiteResults::usesOf(RunSource& run) const {
    Uses uses;
    for (OperationReader reader(run, RankId(0), m_ignored); reader.peek() != nullptr; m_tick()) {
        if (const Operation operation = reader.take();
            resultHolder(operation, run.rankCount()) &&
            (m_comparesBroadcasts || operation.movement != Movement::Broadcast)) {
            Use& use = uses[idOf(operation)];
            use = {use.count + 1, operation.call.function};
        }
    }
    return uses;
}

/// Lines move between builds. If a function has equally many sites of an MPI function in both runs, they are
/// paired in order, and otherwise by their lines.
void SiteResults::pairSites(const Uses& good, const Uses& bad) {
    const auto siblings = [](const Uses& uses, SiteId id) {
        std::get<int>(id) = INT_MIN;
        const auto first = uses.lower_bound(id);
        std::get<int>(id) = INT_MAX;
        return std::ranges::subrange(first, uses.upper_bound(id));
    };
    const auto name = [](const Uses::value_type& use) {
        const auto& [file, function, hash, line] = use.first;
        return u"%1 at %2"_s.arg(functionText(use.second.function), siteText({file, line, function}));
    };
    QStringList onlyBad;
    QStringList onlyGood;
    QStringList uneven;
    for (auto use = bad.begin(); use != bad.end(); ++use) {
        const auto there = siblings(good, use->first);
        const auto here = siblings(bad, use->first);
        const auto partner = std::ranges::distance(there) == std::ranges::distance(here)
                                 ? std::next(there.begin(), std::distance(here.begin(), use))
                                 : good.find(use->first);
        if (partner == good.end()) {
            onlyBad << name(*use);
            continue;
        }
        m_goodSite[use->first] = partner->first;
        m_wanted[partner->first] = std::min(use->second.count, partner->second.count);
        if (use->second.count != partner->second.count) {
            uneven << u"%1 runs %2 times, and %3 times in the good run"_s.arg(name(*use))
                          .arg(use->second.count)
                          .arg(partner->second.count);
        }
    }
    for (const auto& use : good) {
        if (!m_wanted.contains(use.first)) {
            onlyGood << name(use);
        }
    }
    const auto note = [this](const QString& form, const QStringList& sites) {
        if (!sites.isEmpty()) {
            m_notes << form.arg(shortListText(sites), sites.size() == 1 ? u"has"_s : u"have"_s);
        }
    };
    note(u"%1 %2 no counterpart in the good run"_s, onlyBad);
    note(u"%1 of the good run %2 no counterpart"_s, onlyGood);
    if (uneven.size() > 1) {
        uneven.first() += u"; in all, the counts differ at %1 lines"_s.arg(uneven.size());
    }
    m_notes << uneven.mid(0, 1);
}

bool SiteResults::readAhead() {
    if (m_ready.size() >= ReferenceRank::kWindow || m_index.peek() == nullptr) {
        return false;
    }
    m_tick();
    const Operation collective = m_index.take();
    const auto rank = resultHolder(collective, m_good.rankCount());
    if (!rank) {
        return true;
    }
    std::unique_ptr<Holder>& holder = m_holders[*rank];
    if (!holder) {
        holder.reset(new Holder{{m_good, *rank, m_ignored}});
    }
    const Operation::Key key{Operation::Kind::Result, collective.key.comm, kNoPeer, kNoTag,
                             collective.ordinal};
    std::erase_if(holder->early, [&key](const auto& entry) {
        return entry.first.comm == key.comm && entry.first.name < key.name;
    });
    for (; !holder->early.contains(key) && holder->reader.peek() != nullptr; m_tick()) {
        if (Operation next = holder->reader.take();
            next.key.kind == key.kind && std::ssize(next.comm->members) == m_good.rankCount() &&
            !next.blocks.empty() && (next.key.comm != key.comm || next.key.name >= key.name) &&
            (next.key == key || holder->early.size() < ReferenceRank::kWindow)) {
            holder->early.emplace(next.key, std::move(next));
        } else if (next.key == key) {
            break;
        }
    }
    const SiteId site = idOf(collective);
    const std::uint64_t number = ++m_read[site];
    if (auto found = holder->early.extract(key);
        found && m_wanted.contains(site) && number <= m_wanted[site]) {
        m_ready.emplace(std::pair(site, number),
                        Counterpart{*rank, std::move(found.mapped()), &holder->reader.source()});
    }
    return true;
}

std::optional<SiteResults::Counterpart> SiteResults::take(const Operation& collective, std::uint64_t number) {
    const auto site = m_goodSite.find(idOf(collective));
    if (site == m_goodSite.end() || number > m_wanted[site->second]) {
        return std::nullopt;
    }
    while (m_read[site->second] < number && readAhead()) {
    }
    auto found = m_ready.extract({site->second, number});
    return found ? std::optional(std::move(found.mapped())) : std::nullopt;
}

} // namespace stopline::compare
