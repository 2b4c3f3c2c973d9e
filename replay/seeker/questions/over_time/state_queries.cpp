#include "replay/seeker/questions/over_time/state_queries.h"

#include "replay/seeker/mechanisms/expression/page_cache.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"
#include "replay/seeker/questions/over_time/curve_collector.h"
#include "replay/seeker/questions/over_time/state_reader.h"

namespace stopline::states {

namespace {

/// A probe while it stands still.
class ProbeState final : public verify::ReadableMemory {
  public:
    explicit ProbeState(seek::Probe& probe)
        : m_inquiry(probe.inquiry()), m_memory(probe.memory()), m_view(seek::viewOfHit({}, probe)) {}

    [[nodiscard]] StoppedRank rank() {
        return {.memory = *this, .registers = m_view.registers, .vectorRegister = m_view.vectorRegister};
    }

    [[nodiscard]] std::string read(std::uint64_t address, std::uint64_t size) override {
        if (size <= kPageBytes) {
            return m_pages.read(address, size);
        }
        m_inquiry.tick();
        std::string bytes;
        bytes.resize_and_overwrite(size, [&](char* data, std::size_t room) {
            return m_memory.readQuickly(address, {data, room});
        });
        return bytes;
    }

    [[nodiscard]] std::optional<std::uint64_t> mappedEnd(std::uint64_t address) override {
        return read(address, 1).empty() ? std::nullopt
                                        : std::optional(address - address % kPageBytes + kPageBytes);
    }

  private:
    static constexpr std::uint64_t kPageBytes = 4096;

    seek::Inquiry& m_inquiry;
    const process::ProcessMemory& m_memory;
    expression::ThreadView m_view;
    expression::PageCache m_pages{m_view};
};

/// Takes one probe through ascending moments, and begins another only at a later checkpoint.
class MomentWalker {
  public:
    MomentWalker(seek::Inquiry& inquiry, seek::Replays& replays)
        : m_replays(replays), m_log(inquiry, replays) {}

    [[nodiscard]] seek::Mark momentOf(const seek::Spot& spot) const {
        return spot.pc != 0 ? spot.moment : seek::Mark::endOf(m_log.callOfEvent(spot.event + 1) - 1);
    }

    seek::Probe& goTo(const seek::Mark& goal) {
        const bool goesOn = m_probe && m_replays.rootOf(goal.calls).firstSegment <= m_moment.calls &&
                            m_moment.leadsTo(goal) && m_replays.assignments().empty();
        if (!goesOn) {
            m_probe.reset();
            m_probe = m_replays.reach(goal);
        } else if (goal != m_moment) {
            seek::Walk(*m_probe, seek::Position::on(m_moment), goal).next();
        }
        m_moment = goal;
        return *m_probe;
    }

    /// Ends the walk. Returns true if a later one can start at its last moment.
    bool retire() { return m_replays.retire(std::move(m_probe), m_moment); }

  private:
    seek::Replays& m_replays;
    seek::CallLog m_log;
    std::unique_ptr<seek::Probe> m_probe;
    seek::Mark m_moment;
};

void sendElements(seek::Inquiry& inquiry, ElementBlock& block) {
    seek::Answer part;
    part.partial = true;
    part.result = wire::Box::of(block);
    inquiry.publish(part);
    block.first += block.values.size();
    block.values.clear();
}

} // namespace

std::vector<Reading> readStates(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                const ReadingsRequest& request) {
    MomentWalker walker(inquiry, search.replays());
    StateReader reader(search.image().files(), request.question);
    std::vector<Reading> readings;
    const auto readAt = [&](const seek::Mark& moment) {
        seek::Probe& probe = walker.goTo(moment);
        ProbeState state(probe);
        readings.push_back(reader.read(state.rank()));
        readings.back().event = probe.event();
    };
    for (const seek::Spot& spot : request.moments) {
        readAt(walker.momentOf(spot));
    }
    if (request.goesOn && !readings.empty()) {
        readings.back().hasSnapshot = walker.retire();
    }
    if (request.moments.empty()) {
        for (const seek::Root& root : std::vector(search.replays().roots())) {
            if (root.firstSegment != 0 && root.firstSegment <= inquiry.context.end.calls) {
                readAt({.calls = root.firstSegment});
            }
        }
    }
    return readings;
}

ElementsRead readChange(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                        const ChangeRequest& request, const std::function<seek::Mark()>& stop) {
    constexpr std::size_t kValuesOfBlock = std::size_t{1} << 18U;
    MomentWalker walker(inquiry, search.replays());
    StateReader reader(search.image().files(), request.question);
    const seek::Mark end = request.after ? walker.momentOf(*request.after) : stop();
    ElementsRead read;
    for (const bool isAfter : {false, true}) {
        ProbeState state(walker.goTo(isAfter ? end : walker.momentOf(request.before)));
        ElementBlock block{.isAfter = isAfter};
        const auto refusal = [&](const std::string& why) {
            return seek::SearchError("has no value of " + request.question.expression + " at the " +
                                     (isAfter ? "end" : "start") + " of the time step: " + why);
        };
        try {
            read = reader.readElements(state.rank(), [&](const std::vector<double>& values) {
                block.values.insert(block.values.end(), values.begin(), values.end());
                if (block.values.size() >= kValuesOfBlock) {
                    sendElements(inquiry, block);
                }
            });
        } catch (const expression::Unsupported& reason) {
            throw refusal(reason.what());
        } catch (const expression::NoValue& reason) {
            throw refusal(reason.what());
        }
        sendElements(inquiry, block);
    }
    return read;
}

std::vector<Curve> readCurves(seek::Inquiry& inquiry, const seek::HistorySearch& search) {
    const seek::CallLog log(inquiry, search.replays());
    const CurveCollector::Contents contents = std::bind_front(&seek::CallLog::contents, &log);
    CurveCollector collector;
    log.find(search.replays().roots().front(), [&](const trace::CallRecord& record) {
        collector.add(record, contents);
        return false;
    });
    return collector.curves();
}

} // namespace stopline::states
