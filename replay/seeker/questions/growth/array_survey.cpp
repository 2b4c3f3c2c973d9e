#include "replay/seeker/questions/growth/array_survey.h"

#include "replay/seeker/questions/growth/array_places.h"
#include "replay/seeker/questions/growth/change_meter.h"

#include <algorithm>
#include <bit>
#include <memory>
#include <set>

namespace stopline::growth {

namespace {

/// The arrays of one probe.
class ArraySurvey {
  public:
    ArraySurvey(seek::Probe& probe, const std::vector<Array>& wanted) : m_probe(probe), m_wanted(wanted) {}

    void takeSample(std::uint64_t index, std::uint64_t call) {
        // A walk through the heap is slow, and most arrays stay once the first steps are over.
        if (std::has_single_bit(++m_samples) || !std::ranges::all_of(m_watched, [this](const Watched& one) {
                return one.places.empty() || one.header == headerOf(one);
            })) {
            findBlocks();
        }
        for (Watched& one : m_watched) {
            for (const verify::Range& place : one.places) {
                read(place, one.meter);
            }
            one.meter.finish(index, call);
        }
    }

    [[nodiscard]] std::vector<Series> series() const {
        std::vector<Series> all;
        std::ranges::transform(m_watched, std::back_inserter(all), &ChangeMeter::series, &Watched::meter);
        std::ranges::stable_sort(
            all, {}, [this](const Series& one) { return std::ranges::find(m_wanted, one.array); });
        return all;
    }

  private:
    struct Watched {
        ChangeMeter meter;
        std::vector<verify::Range> places; ///< empty once it is freed
        std::uint64_t header = 0;
    };

    /// malloc's size of the first block, without its flags.
    [[nodiscard]] std::uint64_t headerOf(const Watched& one) const {
        return one.meter.series().array.begin != 0
                   ? 0
                   : m_probe.memory().word(one.places.front().begin - sizeof(std::uint64_t)) >> 3;
    }

    void watch(const Array& array, std::vector<verify::Range> places) {
        constexpr std::size_t kMostArrays = 96;
        if (!places.empty() && m_watched.size() < kMostArrays &&
            m_known.insert(places.front().begin).second) {
            m_bytes += array.bytes * places.size();
            Watched& added = m_watched.emplace_back(Watched{ChangeMeter(array), std::move(places)});
            added.header = headerOf(added);
        }
    }

    void findBlocks() {
        constexpr std::uint64_t kBytesWithSiblings = 8 << 20;
        const std::vector<verify::Range> heap = verify::AddressSpace(m_probe.tracee().pid()).blocks();
        for (Watched& one : m_watched) {
            const std::vector<verify::Range> now = placesOf(one.meter.series().array, heap);
            std::erase_if(one.places, [&](const verify::Range& place) {
                const bool isGone = !std::ranges::binary_search(now, place.begin, {}, &verify::Range::begin);
                m_known.erase(isGone ? place.begin : 0);
                return isGone;
            });
            one.header = one.places.empty() ? 0 : headerOf(one);
        }
        for (const Array& array : m_wanted) {
            const std::vector<verify::Range> places = placesOf(array, heap);
            watch(array, array.rows > 1 || places.empty()
                             ? places
                             : std::vector{places[std::min(array.ordinal, places.size() - 1)]});
        }
        // The order of blocks can differ between checkpoints.
        for (Array array : m_wanted) {
            const std::vector<verify::Range> places = placesOf(array, heap);
            for (array.ordinal = 0;
                 array.rows == 1 && array.ordinal < places.size() && m_bytes < kBytesWithSiblings;
                 ++array.ordinal) {
                watch(array, {places[array.ordinal]});
            }
        }
    }

    void read(const verify::Range& place, ChangeMeter& meter) {
        constexpr std::uint64_t kPartBytes = 128 << 10;
        for (seek::Address at = place.begin; at < place.end; at += kPartBytes) {
            m_probe.inquiry().tick();
            m_buffer.resize(std::min(kPartBytes, place.end - at));
            m_buffer.resize(m_probe.memory().readQuickly(at, m_buffer));
            meter.add(at, at - place.begin, m_buffer);
        }
    }

    seek::Probe& m_probe;
    const std::vector<Array>& m_wanted;
    std::vector<Watched> m_watched;
    std::set<seek::Address> m_known;
    std::uint64_t m_bytes = 0;
    std::uint64_t m_samples = 0;
    std::string m_buffer;
};

} // namespace

std::vector<Series> surveyArrays(seek::Replays& replays, const std::vector<Array>& arrays,
                                 const std::vector<std::uint64_t>& calls) {
    auto index = std::size_t(std::ranges::count(calls, 0U));
    if (index == calls.size()) {
        return {};
    }
    const auto before = [&calls](std::size_t number) { return seek::Mark::endOf(calls[number] - 1); };
    const std::unique_ptr<seek::Probe> probe = replays.reach(before(index));
    ArraySurvey survey(*probe, arrays);
    survey.takeSample(index, calls[index]);
    for (++index; index < calls.size() && calls[index] > calls[index - 1]; ++index) {
        seek::Walk(*probe, seek::Position::on(before(index - 1)), before(index)).next();
        survey.takeSample(index, calls[index]);
    }
    return survey.series();
}

} // namespace stopline::growth
