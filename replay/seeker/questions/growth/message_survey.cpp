#include "replay/seeker/questions/growth/message_survey.h"

#include "replay/seeker/mechanisms/search/replayed_call.h"
#include "replay/seeker/questions/growth/change_meter.h"
#include "tracelib/format/logs/window_log.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <map>
#include <tuple>
#include <utility>

namespace stopline::growth {

namespace {

class MessageSurvey {
  public:
    explicit MessageSurvey(const seek::CallLog& log) : m_log(log) {}

    void add(const trace::CallRecord& record) {
        // The log has only the types of sent data. A rank mostly receives the type that it has just sent.
        trace::forEachEffect(trace::effectsOf(record), [this](const trace::Effect& effect) {
            if (const trace::TypeSignature type = trace::signatureOf(effect); type.uniform()) {
                const trace::ValueClass values = type.runs[0].basic().values;
                if (values == trace::ValueClass::Real) {
                    m_width = type.runs[0].bytes;
                } else if (values == trace::ValueClass::Complex) {
                    m_width = type.runs[0].bytes / 2U;
                } else {
                    m_width = 0U;
                }
            }
        });
        Sample place{.call = record.call};
        trace::forEachEffect(trace::effectsOf(record), [&](const trace::Effect& effect) {
            if ((effect.kind == trace::EffectKind::Received || effect.kind == trace::EffectKind::Produced) &&
                effect.base < trace::kRegionBases) {
                addData(record, effect, place);
                ++place.piece;
            }
        });
    }

    void finishStep(std::uint64_t index) {
        for (auto& [key, site] : m_sites) {
            const Sample peak = std::exchange(site.peak, {});
            if (peak.call != 0) {
                site.meter.add(0, peak.offset,
                               {reinterpret_cast<const char*>(&peak.value), sizeof peak.value});
                if (Sample* sample = site.meter.finish(index, peak.call)) {
                    sample->piece = peak.piece;
                }
            }
        }
    }

    [[nodiscard]] std::vector<Series> series() const {
        std::vector<Series> all;
        for (const auto& [key, site] : m_sites) {
            all.emplace_back(site.meter.series()).array.isSingle = key.isSingle;
        }
        return all;
    }

  private:
    struct Key {
        bool isLong = false;
        bool isSingle = false;
        std::uint32_t function = 0;
        std::uint32_t arguments = 0; ///< 0 for long messages, whose tags and counts can vary
        friend auto operator<=>(const Key&, const Key&) = default;
    };
    struct Site {
        ChangeMeter meter{Array()};
        Sample peak = {};
    };

    void addData(const trace::CallRecord& record, const trace::Effect& effect, const Sample& place) {
        constexpr std::size_t kMostSites = 256;
        constexpr std::uint64_t kShortBytes = 64;
        const bool isLong = effect.value > kShortBytes || effect.kind == trace::EffectKind::Received;
        const Key key{isLong, m_width == sizeof(float), record.function, isLong ? 0 : record.arguments};
        if ((key.isSingle || m_width == sizeof(double)) &&
            (m_sites.size() < kMostSites || m_sites.contains(key))) {
            const std::string bytes = m_log.contents(trace::payloadOf(effect).position,
                                                     std::min(effect.value, seek::kMostPayloadBytes));
            (key.isSingle ? raise<float> : raise<double>)(m_sites[key].peak, bytes, place);
        }
    }

    template <typename Real>
    static void raise(Sample& peak, const std::string& bytes, Sample place) {
        for (; place.offset + sizeof(Real) <= bytes.size(); place.offset += sizeof(Real)) {
            Real value = 0;
            std::memcpy(&value, bytes.data() + place.offset, sizeof value);
            if (std::abs(value) > std::abs(peak.value) && std::isnormal(value)) {
                place.value = value;
                peak = place;
            }
        }
    }

    const seek::CallLog& m_log;
    std::size_t m_width = sizeof(double); ///< 0: no floating-point numbers
    std::map<Key, Site> m_sites;
};

} // namespace

std::vector<Series> surveyMessages(const seek::CallLog& log, const seek::Root& from,
                                   const std::vector<std::uint64_t>& events) {
    MessageSurvey survey(log);
    std::size_t next = 0;
    log.find(from, [&](const trace::CallRecord& record) {
        while (next < events.size() && record.event >= events[next]) {
            survey.finishStep(next++);
        }
        if (record.call > from.firstSegment) {
            survey.add(record);
        }
        return next == events.size();
    });
    if (next < events.size()) {
        survey.finishStep(next);
    }
    return survey.series();
}

Element receivedElement(seek::Replays& replays, const seek::CallLog& log, const Array& array,
                        const Sample& sample) {
    const seek::ReplayedCall call(replays, log, sample.call);
    const seek::ReplayedCall::Piece& piece = call.filled().at(sample.piece);
    return {{{sample.call},
             {piece.layout.addressOf(sample.offset),
              log.contents(piece.position + sample.offset, array.isSingle ? sizeof(float) : sizeof(double))}},
            call.facts().name};
}

} // namespace stopline::growth
