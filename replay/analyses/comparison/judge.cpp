#include "replay/analyses/comparison/judge.h"

#include <algorithm>

namespace stopline::compare {

using namespace Qt::StringLiterals;

namespace {

bool comesBefore(const Difference& one, const Difference& other) {
    const auto order = [](const Difference& of) {
        return std::tuple(of.time, of.call.rank, of.call.event, of.kind, of.receiver.rank);
    };
    return order(one) < order(other);
}

} // namespace

Judge::Judge(const Options& options, Noise& noise, bool learns, const RunSource& bad,
             std::function<void()> tick)
    : m_tolerance(options.tolerance), m_excused(options.excused), m_noise(noise), m_learns(learns),
      m_tick(std::move(tick)), m_padding(bad.program()) {
    m_report.ranks.resize(std::size_t(bad.rankCount()));
}

std::optional<ValueDifferences> Judge::compare(const Contents& goodData, const Contents& badData,
                                               const std::vector<replay::ValueField>& fields,
                                               const SiteCall& good) {
    const auto known = m_learns ? m_noise.try_emplace(noiseKey(good)).first : m_noise.find(noiseKey(good));
    SiteNoise* noise = known != m_noise.end() ? &known->second : nullptr;
    std::optional<ValueDifferences> found;
    const bool withIndex = fields.size() == 2 && fields[0].count == 1 &&
                           fields[1] == replay::ValueField{trace::ValueType::Int32};
    bool noisy = false;
    double largest = -1;
    const debuginfo::StructPadding* layout =
        m_learns ? nullptr : m_padding.layoutOf(goodData, badData, fields, good, m_tick);
    bool padded = false;
    const auto visit = [&](const ValuePair& value) {
        if (value.within(m_tolerance)) {
            return;
        }
        if (layout != nullptr && differsOnlyInPadding(value, *layout)) {
            padded = true;
            return;
        }
        if (m_learns) {
            noise->learn(good.iteration, value);
            if (withIndex && value.offset % elementBytes(fields) == 0) { // as in MPI_MAXLOC
                noise->learn(good.iteration, {value.offset + value.good.size(), trace::ValueType::Int32});
            }
        } else if (noise != nullptr && noise->covers(good.iteration, value)) {
            noisy = true;
        } else {
            if (!found) {
                found = {value};
            }
            ++found->count;
            found->lastOffset = value.offset;
            if (value.isReal() && value.distance() > largest) {
                largest = value.distance();
                found->largest = value;
            }
        }
    };
    forEachDifferingValue(goodData, badData, fields, visit, m_tick);
    if (padded) {
        m_paddedSites.insert(
            u"%1 (%2)"_s.arg(siteText(good.site->text), QString::fromStdString(layout->name)));
    }
    if (noisy) {
        m_noisySites.insert(siteText(good.site->text));
    }
    return found;
}

bool Judge::sizeCounts(const SiteCall& good) {
    if (m_learns) {
        m_noise[noiseKey(good)].learnSize();
        return false;
    }
    const auto noise = m_noise.find(noiseKey(good));
    if (noise != m_noise.end() && noise->second.coversSize()) {
        m_noisySites.insert(siteText(good.site->text));
        return false;
    }
    return true;
}

bool Judge::hashCounts(const std::vector<replay::ValueField>& fields, const SiteCall& good) {
    if (m_learns) {
        m_noise[noiseKey(good)].learnOpaque(good.iteration);
        return false;
    }
    if (const auto noise = m_noise.find(noiseKey(good));
        noise != m_noise.end() && noise->second.coversOpaque(good.iteration)) {
        m_noisySites.insert(siteText(good.site->text));
        return false;
    }
    const auto mayBeEqual = [this](const replay::ValueField& field) {
        using trace::ValueType;
        return field.type == ValueType::LongDouble ||
               (!m_tolerance.exact() && (field.type >= ValueType::Float || field.type <= ValueType::Char));
    };
    if (std::ranges::any_of(fields, mayBeEqual)) {
        m_undecidedSites.insert(siteText(good.site->text));
        return false;
    }
    return true;
}

void Judge::add(const Difference& difference) {
    if (m_excused.contains(
            std::pair<int, quint64>(difference.call.rank.value(), difference.call.event.value()))) {
        return;
    }
    EventIndex& firstSent = m_report.ranks.at(std::size_t(difference.call.rank.value())).firstSent;
    const EventIndex event = std::max(difference.call.event, EventIndex(1));
    firstSent = firstSent.value() == 0 ? event : std::min(firstSent, event);
    EventIndex& lastSent = m_report.ranks[std::size_t(difference.call.rank.value())].lastSent;
    lastSent = std::max(lastSent, event);
    const replay::SiteText& site = difference.call.site;
    const auto [entry, added] =
        m_firstAt.try_emplace({site.file, site.line, site.function, difference.kind}, difference);
    if (!added) {
        const std::uint64_t repeats = entry->second.repeats + difference.repeats;
        if (comesBefore(difference, entry->second)) {
            entry->second = difference;
        }
        entry->second.repeats = repeats;
    }
}

void Judge::addDelivery(const Difference& difference) {
    if (auto& first = m_report.ranks.at(std::size_t(difference.receiver.rank.value())).firstReceived;
        !first) {
        first = difference;
    }
}

bool Judge::hasReceivedDifference(RankId rank) const {
    return m_report.ranks.at(std::size_t(rank.value())).firstReceived.has_value();
}

Report Judge::finish() {
    for (const auto& entry : m_firstAt) {
        m_report.differences.push_back(entry.second);
    }
    std::ranges::sort(m_report.differences, comesBefore);
    const auto list = [](const std::set<QString>& sites) {
        return QStringList(sites.begin(), sites.end()).join(u", ");
    };
    if (!m_paddedSites.empty()) {
        m_report.notes << u"the padding of a structure was skipped at %1"_s.arg(list(m_paddedSites));
    }
    if (!m_noisySites.empty()) {
        m_report.notes << u"noise was ignored at %1"_s.arg(list(m_noisySites));
    }
    if (!m_undecidedSites.empty()) {
        m_report.notes
            << u"data that is only hashed, such as a contribution to a reduction, has other bits at "
               u"%1; the log cannot tell by how much"_s.arg(list(m_undecidedSites));
    }
    return std::move(m_report);
}

} // namespace stopline::compare
