// Finds the number of the input from which a value was read. It knows no parser: a replay gets a slightly
// different number, and the value must change in the same way.
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/source/input_text.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/questions/experiment/inputs/input_queries.h"
#include "replay/seeker/questions/experiment/inputs/rank_inputs.h"

#include <cmath>
#include <ranges>

namespace stopline::inputs {

namespace {

constexpr std::size_t kMostNudges = 100'000;

/// A change of one number in the input.
struct Nudge {
    const Passage* passage;
    std::size_t offset;
    std::string bytes;
    double from;
    double to;
};

/// A cell's type is unknown, so it is read in both ways.
double numberIn(const std::string& bytes, bool isReal) {
    return isReal && bytes.size() >= sizeof(float) ? flow::realOf(bytes) : flow::integerOf(bytes);
}

bool isAbout(double one, double other, double tolerance = 1e-6) {
    return (std::isnan(one) && std::isnan(other)) ||
           (std::isfinite(one) && std::abs(one - other) <= tolerance * std::abs(one));
}

class SourceSearch {
  public:
    SourceSearch(const experiment::Setup& setup, const Request& request)
        : m_setup(setup), m_request(request), m_value(request.cell.bytes), m_segment(request.moment.calls),
          m_hooks(fileHooksOf(setup.search.image())), m_inputs(setup, m_hooks) {}

    Source run() {
        m_inputs.addCommandLine(m_segment);
        m_inputs.addFiles(m_segment);
        m_inputs.addTextMessages(m_segment);
        for (const Passage& passage : std::views::reverse(m_inputs.passages())) {
            if (passage.isText() && m_value.size() > 1) {
                addNumbers(passage);
            } else {
                addElements(passage);
            }
        }
        STOPLINE_LOG("inputs: ", m_inputs.passages().size(), " passages, ", m_equal.size(), " equal numbers");
        if ((m_equal.empty() && m_others.empty()) || !locateWitness()) {
            return {};
        }
        const Nudge* exact = bisect(m_equal);
        const Nudge* found = exact != nullptr ? exact : bisect(m_others);
        Source source = found != nullptr ? m_inputs.sourceOf(*found->passage, found->offset) : Source();
        source.isScaled = exact == nullptr;
        if (exact != nullptr) {
            source.number = m_inputs.numberAt(*exact->passage, exact->offset, exact->bytes.size());
        }
        return source;
    }

  private:
    void addNumbers(const Passage& passage) {
        constexpr std::size_t kMostOthers = 1000;
        const std::vector<source::InputNumber> numbers = source::inputNumbers(passage.bytes);
        for (auto [offset, text] : std::views::reverse(numbers)) {
            if (m_value.size() == sizeof(int) && text.starts_with("0.") && numberIn(m_value, false) == 0) {
                text = text.substr(0, 1); // as atoi reads it
            }
            const double value = source::valueOfNumber(text);
            const bool isEqual = isAbout(value, numberIn(m_value, true)) || value == numberIn(m_value, false);
            if (isEqual ? m_equal.size() < kMostNudges
                        : m_request.mayBeScaled && m_others.size() < kMostOthers) {
                const std::string nudged = source::nudgedNumber(text);
                (isEqual ? m_equal : m_others)
                    .push_back({&passage, offset, nudged, value, source::valueOfNumber(nudged)});
            }
        }
    }

    void addElements(const Passage& passage) {
        const auto add = [&](std::string bytes, bool isReal) {
            std::string nudged = bytes;
            // The lowest bit of an integer, or a high one of the mantissa.
            nudged[isReal ? bytes.size() - 2 : 0] ^= 1;
            const double from = numberIn(bytes, isReal);
            const double to = numberIn(nudged, isReal);
            for (int order = 0; order < (bytes.size() > 1 ? 2 : 1); ++order) {
                for (std::size_t at = passage.bytes.find(bytes);
                     at != std::string::npos && m_equal.size() < kMostNudges;
                     at = passage.bytes.find(bytes, at + 1)) {
                    m_equal.push_back({&passage, at, nudged, from, to});
                }
                std::ranges::reverse(bytes);
                std::ranges::reverse(nudged);
            }
        };
        add(m_value, false);
        if (const auto single = float(numberIn(m_value, true));
            m_value.size() == sizeof(double) && isAbout(single, numberIn(m_value, true), 0)) {
            add({reinterpret_cast<const char*>(&single), sizeof single}, true);
        }
    }

    /// Marks do not hold after a change, so the witness is a counted visit of the program's own code.
    bool locateWitness() {
        const seek::HistorySearch& search = m_setup.search;
        const seek::Address address = m_request.cell.address;
        seek::Mark moment = m_request.moment;
        if (m_request.kind == Request::Kind::Stored) {
            const seek::Wanted stores{{{}, {seek::writeTriggers(address, m_value.size()).front()}},
                                      [&](const seek::Hit&, seek::Probe& probe) {
                                          return probe.memory().read(address, m_value.size()) == m_value;
                                      }};
            const auto store =
                search.firstIn({seek::Position::on(moment), moment.then({seek::Trigger::Kind::End})}, stores);
            const seek::StackFrame* frame = store ? seek::programFrame(store->stack) : nullptr;
            if (frame == nullptr || store->hit.inCall || store->hit.threadPc != 0) {
                return false;
            }
            moment = frame == &store->stack.front() ? store->moment()
                                                    : store->moment().then(seek::Trigger::code(frame->pc));
        }
        m_code = search.replays().reach(moment)->registers().pc();
        search.forEach({seek::Position::on({m_segment}), moment}, {{{m_code}, {}, true}},
                       [this](const seek::Hit& hit, seek::Probe&) {
                           m_earlierVisits += hit.times;
                           return true;
                       });
        const auto begin = experiment::Clock::now();
        const bool repeats = valueWith({}) == m_value;
        m_patience += 4 * (experiment::Clock::now() - begin);
        STOPLINE_LOG("inputs: witness after ", m_earlierVisits, " visits, repeats: ", repeats);
        return repeats;
    }

    /// Empty if the replay does not come to the witness.
    [[nodiscard]] std::string valueWith(std::span<const Nudge> nudges) const {
        struct Patch {
            seek::Address buffer;
            std::size_t offset;
            char byte;
        };
        std::map<std::string, std::vector<Patch>> patches; // by the moment's text
        std::set<std::uint64_t> stops{m_segment, m_segment + 1};
        for (const Nudge& nudge : nudges) {
            for (std::size_t i = 0, at = nudge.offset; i < nudge.bytes.size(); ++i, ++at) {
                if (const Passage::Delivery& delivery = nudge.passage->deliveryOf(at);
                    nudge.bytes[i] != nudge.passage->bytes[at]) {
                    patches[delivery.moment.text()].push_back(
                        {delivery.address, at - delivery.offset, nudge.bytes[i]});
                    stops.insert(delivery.moment.calls);
                }
            }
        }
        using Stop = HookedReplay::Stop;
        HookedReplay hooked(m_setup, m_hooks, *stops.begin());
        experiment::FreeReplay& replay = hooked.replay();
        std::uint64_t visits = 0;
        for (Stop stop = Stop::Segment; stop != Stop::End && replay.segment() <= m_segment;
             stop = hooked.advance(*stops.upper_bound(replay.segment()),
                                   replay.segment() == m_segment ? m_code : 0)) {
            if (const bool isRead = stop == Stop::Returned; stop != Stop::Visit) {
                for (const Patch& patch :
                     patches[(isRead ? hooked.call().end : seek::Mark{replay.segment()}).text()]) {
                    replay.write((isRead ? hooked.call().arguments[1] : patch.buffer) + patch.offset,
                                 {patch.byte});
                }
            }
            if (replay.segment() == m_segment && replay.probe().registers().pc() == m_code &&
                visits++ == m_earlierVisits) {
                return replay.probe().tracee().machine().read(m_request.cell.address, m_value.size());
            }
        }
        return {};
    }

    [[nodiscard]] bool follows(const Nudge& nudge, const std::string& changed) const {
        return std::ranges::any_of(std::array{false, true}, [&](bool isReal) {
            const double from = numberIn(m_value, isReal);
            const double to = numberIn(changed, isReal);
            return (isAbout(nudge.from, from) && isAbout(nudge.to, to)) ||
                   (m_request.mayBeScaled && std::isfinite(from) &&
                    (isAbout(nudge.to / nudge.from, to / from) || isAbout(nudge.to / nudge.from, from / to) ||
                     isAbout(nudge.to - nudge.from, to - from, 1e-3)));
        });
    }

    /// One replay rules out a whole group of numbers.
    const Nudge* bisect(std::span<const Nudge> nudges) {
        if (nudges.empty() || --m_replaysLeft < 0) {
            return nullptr;
        }
        std::string changed;
        try {
            experiment::runWithin(m_setup.inquiry, m_patience, [&] { changed = valueWith(nudges); });
        } catch (const seek::SearchError& error) {
            STOPLINE_LOG("inputs: a changed replay ", error.what());
        }
        if (changed == m_value) {
            return nullptr;
        }
        if (nudges.size() == 1) {
            return !changed.empty() && follows(nudges.front(), changed) ? nudges.data() : nullptr;
        }
        const Nudge* found = bisect(nudges.first(nudges.size() / 2));
        return found != nullptr ? found : bisect(nudges.subspan(nudges.size() / 2));
    }

    const experiment::Setup& m_setup;
    const Request& m_request;
    const std::string& m_value;
    const std::uint64_t m_segment;
    const FileHooks m_hooks;
    RankInputs m_inputs;
    std::vector<Nudge> m_equal; ///< the latest first, as the next one
    std::vector<Nudge> m_others;
    seek::Address m_code = 0;
    std::uint64_t m_earlierVisits = 0;
    experiment::Clock::duration m_patience = std::chrono::seconds(8); ///< a change can cause an endless loop
    int m_replaysLeft = 100;
};

} // namespace

Source findSource(const experiment::Setup& setup, const Request& request) {
    const std::size_t size = request.cell.bytes.size();
    return size == 0 || size > sizeof(double) || seek::changesThread(request.moment)
               ? Source()
               : SourceSearch(setup, request).run();
}

} // namespace stopline::inputs
