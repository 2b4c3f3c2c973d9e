#include "gdbmi/seeker/output_search.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

/// The probe is at the entry of write or writev.
std::string bytesToWrite(const Probe& probe) {
    const user_regs_struct& call = probe.registers();
    const ProcessMemory& memory = probe.memory();
    if (call.orig_rax == SYS_write) {
        return memory.read(call.rsi, call.rdx);
    }
    std::string bytes;
    for (Address part = call.rsi; part < call.rsi + 16 * call.rdx; part += 16) {
        bytes += memory.read(memory.word(part), memory.word(part + 8));
    }
    return bytes;
}

class LineMatcher {
  public:
    explicit LineMatcher(const Query& query)
        : m_query(query), m_left(std::max<std::uint64_t>(query.occurrence, 1)) {}

    std::optional<Found> searchIn(const HistorySearch& search, const Window& window) {
        const Trigger output{Trigger::Kind::Output, static_cast<Address>(m_query.stream), 0, 0};
        std::optional<Found> found;
        search.forEach(window, {{{}, {output}}}, [&](const Hit& hit, Probe& probe) {
            for (const char c : bytesToWrite(probe)) {
                if (c == '\n' && std::exchange(m_line, {}) == m_query.text && --m_left == 0) {
                    found = search.describe(hit, probe);
                } else if (c != '\n' && c != '\r') {
                    m_line += c;
                }
            }
            return !found;
        });
        return found;
    }

  private:
    const Query& m_query;
    std::uint64_t m_left;
    std::string m_line;
};

} // namespace

Found findOutput(const Inquiry& inquiry, const HistorySearch& search, const Query& query) {
    const std::vector<Root>& roots = search.replays().roots();
    const std::uint64_t lastSegment = inquiry.context.end.calls;
    std::vector<Window> windows;
    std::size_t near = 0;
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment <= lastSegment; ++i) {
        const bool last = i + 1 == roots.size() || roots[i + 1].firstSegment > lastSegment;
        windows.push_back({Position::on({roots[i].firstSegment}),
                           last ? Moment::endOf(lastSegment) : Moment{roots[i + 1].firstSegment}});
        near = roots[i].info.event <= query.nearEvent ? i : near;
    }
    std::optional<Found> found;
    for (const std::size_t i : {near, near - 1, near + 1}) {
        if (!found && query.occurrence == 0 && i < windows.size()) {
            found = LineMatcher(query).searchIn(search, windows[i]);
        }
    }
    if (query.occurrence != 0 && roots.front().firstSegment != 0) {
        throw search.nothingFound("way to tell equal lines of output apart");
    }
    LineMatcher fromStart(query);
    for (std::size_t i = 0; !found && i < windows.size(); ++i) {
        found = fromStart.searchIn(search, windows[i]);
    }
    const StackFrame* frame = found ? authorFrame(found->stack) : nullptr;
    if (frame == nullptr) {
        throw search.nothingFound("source line in its main thread that prints this text");
    }
    return search.lastRow(found->moment(), *frame);
}

} // namespace stopline::seek
