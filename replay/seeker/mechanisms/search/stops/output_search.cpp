#include "replay/seeker/mechanisms/search/stops/output_search.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include <algorithm>
#include <cctype>
#include <fstream>
#include <utility>

namespace stopline::seek {

std::string bytesToWrite(const Probe& probe) {
    const Registers& call = probe.registers();
    const process::ProcessMemory& memory = probe.memory();
    if (call.systemCall() != SYS_writev) {
        return memory.read(call.argument(1), call.argument(2));
    }
    std::string bytes;
    for (Address part = call.argument(1); part < call.argument(1) + 16 * call.argument(2); part += 16) {
        bytes += memory.read(memory.word(part), memory.word(part + 8));
    }
    return bytes;
}

namespace {

/// The words of a line that contain no digit.
std::string withoutNumbers(std::string_view line) {
    std::string words;
    while (!line.empty()) {
        const auto end = std::ranges::find_if(line, [](unsigned char c) { return std::isalnum(c) == 0; });
        const std::string_view word(line.begin(), end);
        if (!word.empty() && word.find_first_of("0123456789") == std::string_view::npos) {
            words.append(word).push_back(' ');
        }
        line.remove_prefix(std::min(word.size() + 1, line.size()));
    }
    return words;
}

/// The line's number, from 1, among those of the live run that differ from it only in numbers. 0 if the
/// agent's copy of the output lacks it.
std::uint64_t numberAmongSimilar(const trace::DataControl& control, const OutputRequest& query) {
    const trace::LiveOutput::Stream& stream = control.output.streams[query.stream == 1 ? 0 : 1];
    std::ifstream copy(process::descriptorLink(control.agent, stream.descriptor));
    const std::string words = withoutNumbers(query.text);
    std::uint64_t similar = 0;
    std::uint64_t equal = 0;
    for (std::string line; stream.descriptor != 0 && std::getline(copy, line);) {
        similar += withoutNumbers(line) == words ? 1 : 0;
        if (line == query.text && ++equal >= query.occurrence) {
            return similar;
        }
    }
    return 0;
}

class LineMatcher {
  public:
    explicit LineMatcher(const OutputRequest& query)
        : m_stream(query.stream), m_text(query.text), m_left(std::max<std::uint64_t>(query.occurrence, 1)) {}
    /// Ignores the numbers in lines.
    LineMatcher(const OutputRequest& query, std::uint64_t amongSimilar)
        : m_stream(query.stream), m_text(withoutNumbers(query.text)), m_ignoresNumbers(true),
          m_left(amongSimilar) {}

    std::optional<Found> searchIn(const HistorySearch& search, const std::vector<Window>& windows) {
        std::optional<Found> found;
        for (std::size_t i = 0; !found && i < windows.size(); ++i) {
            found = searchIn(search, windows[i]);
        }
        return found;
    }

    std::optional<Found> searchIn(const HistorySearch& search, const Window& window) {
        const Trigger output{Trigger::Kind::Output, static_cast<Address>(m_stream), 0, 0};
        Replays& replays = search.replays();
        std::unique_ptr<Probe> probe;
        Mark from = window.from.at;
        for (const Mark& to : replays.waypoints(from, window.to)) {
            probe = probe ? replays.passWaypoint(std::move(probe), from) : replays.reach(from);
            Walk walk(*probe, Position::on(std::exchange(from, to)), to, {{}, {output}});
            while (const auto hit = walk.next()) {
                if (completesLine(bytesToWrite(*probe))) {
                    return search.describe(*hit, *probe);
                }
            }
        }
        return std::nullopt;
    }

  private:
    bool completesLine(const std::string& bytes) {
        bool isFound = false;
        for (const char c : bytes) {
            if (c == '\n' && matches(std::exchange(m_line, {})) && --m_left == 0) {
                isFound = true;
            } else if (c != '\n' && c != '\r') {
                m_line += c;
            }
        }
        return isFound;
    }

    [[nodiscard]] bool matches(const std::string& line) const {
        return (m_ignoresNumbers ? withoutNumbers(line) : line) == m_text;
    }

    int m_stream;
    std::string m_text;
    bool m_ignoresNumbers = false;
    std::uint64_t m_left;
    std::string m_line;
};

/// Starts at the last snapshot before the line has arrived, if an earlier search has left one.
std::optional<Found> searchFromSnapshot(const HistorySearch& search, const Root& root, const Window& window,
                                        const OutputRequest& query) {
    const std::set<std::uint64_t> segments = search.replays().quickSegments(root);
    for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
        const Mark start{*segment};
        if (*segment < window.to.calls && search.replays().reach(start)->event() < query.nearEvent) {
            return LineMatcher(query).searchIn(search, Window{Position::on(start), window.to});
        }
    }
    return std::nullopt;
}

} // namespace

Spot findOutput(Inquiry& inquiry, const HistorySearch& search, const OutputRequest& query) {
    const std::vector<Root>& roots = search.replays().roots();
    const std::uint64_t lastSegment = inquiry.context.end.calls;
    std::vector<Window> windows;
    std::size_t near = 0;
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment <= lastSegment; ++i) {
        const bool last = i + 1 == roots.size() || roots[i + 1].firstSegment > lastSegment;
        windows.push_back({Position::on({roots[i].firstSegment}),
                           last ? Mark::endOf(lastSegment) : Mark{roots[i + 1].firstSegment}});
        near = roots[i].info.event <= query.nearEvent ? i : near;
    }
    std::optional<Found> found;
    if (query.occurrence == 0 && near < windows.size()) {
        found = searchFromSnapshot(search, roots[near], windows[near], query);
    }
    for (const std::size_t i : {near, near - 1, near + 1}) {
        if (!found && query.occurrence == 0 && i < windows.size()) {
            found = LineMatcher(query).searchIn(search, windows[i]);
        }
    }
    if (query.occurrence != 0 && roots.front().firstSegment != 0) {
        throw search.nothingFound("way to tell equal lines of output apart");
    }
    if (!found) {
        found = LineMatcher(query).searchIn(search, windows);
    }
    if (const std::uint64_t number =
            found || roots.front().firstSegment != 0 ? 0 : numberAmongSimilar(inquiry.control, query)) {
        found = LineMatcher(query, number).searchIn(search, windows);
        inquiry.doubts.insert("prints this line with other numbers in a replay");
    }
    if (const PythonSearch python(search); found && python.covers(found->stack)) {
        return python.next(found->moment());
    }
    const StackFrame* frame = found ? authorFrame(found->stack) : nullptr;
    if (frame == nullptr) {
        throw search.nothingFound("source line in its main thread that prints this text");
    }
    return authorsSpot(search.image(), search.lastRow(found->moment(), *frame));
}

} // namespace stopline::seek
