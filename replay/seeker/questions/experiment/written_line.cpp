// Finds a line in the data that a rank gives to the kernel, and then the statement that has put it into that
// buffer.
#include "replay/protocol/written_line.h"
#include "replay/seeker/questions/experiment/kernel_writes.h"
#include "replay/seeker/questions/origins/origin_search.h"

#include <algorithm>
#include <map>

namespace stopline::experiment {

namespace {

class LineScan {
  public:
    explicit LineScan(WrittenLine wanted) : m_wanted(std::move(wanted)) {}

    void add(std::uint64_t descriptor, const seek::Mark& moment, const seek::Cell& buffer) {
        std::string& stream = m_streams[descriptor];
        const std::size_t old = stream.size();
        const std::size_t length = m_wanted.line.size();
        stream += buffer.bytes;
        for (std::size_t at = stream.find(m_wanted.line, old - std::min(old, length - 1));
             at != std::string::npos; at = stream.find(m_wanted.line, at + 1)) {
            const std::string_view before = std::string_view(stream).substr(0, at);
            const bool hasContext =
                before.ends_with(m_wanted.before) &&
                m_wanted.after.starts_with(stream.substr(at + length, m_wanted.after.size()));
            if ((at != old && at != 0 && !before.ends_with('\n')) || (m_writes.hasContext && !hasContext)) {
                continue;
            }
            m_writes = {hasContext, hasContext == m_writes.hasContext ? m_writes.count + 1 : 1};
            m_moment = moment;
            const std::size_t byte = std::max(at + chosenColumn(), old) - old;
            m_byte = {buffer.address + byte, buffer.bytes.substr(byte, 1)};
        }
        stream.erase(0, stream.size() - std::min(stream.size(), length + WrittenLine::kContextBytes));
    }

    [[nodiscard]] const LineWrites& writes() const { return m_writes; }
    [[nodiscard]] const seek::Mark& moment() const { return m_moment; }
    [[nodiscard]] const seek::Cell& byte() const { return m_byte; }

  private:
    /// The end of a line often comes from a statement of its own.
    [[nodiscard]] std::size_t chosenColumn() const {
        const std::size_t last = m_wanted.line.find_last_not_of(" \t\r\n");
        return last != std::string::npos ? last : 0;
    }

    WrittenLine m_wanted;
    std::map<std::uint64_t, std::string> m_streams; ///< their last bytes
    LineWrites m_writes;
    seek::Mark m_moment;
    seek::Cell m_byte;
};

/// Nothing if the byte is a constant.
std::optional<seek::Found> lastStoreOfByte(const seek::HistorySearch& search, const seek::Mark& moment,
                                           seek::Address byte) {
    seek::Wanted wanted;
    wanted.observed.others = search.watch(*search.replays().reach(moment), byte, 1);
    for (const seek::Window& window : search.windowsBefore(moment)) {
        if (!search.carryInto(window, wanted.observed.others)) {
            throw seek::SearchError("has written that line before event " +
                                    std::to_string(search.at(window.to).event) +
                                    ", where the file's buffer is not found");
        }
        if (auto found = search.lastIn(window, wanted)) {
            return found;
        }
    }
    if (search.replays().roots().front().firstSegment != 0) {
        throw search.nothingFound("statement that writes that line");
    }
    return std::nullopt;
}

/// Python keeps the strings themselves until it flushes them, so this is the last line that has copied or
/// made the text.
seek::Spot pythonLineOfText(const Setup& setup, const LineScan& scan) {
    const seek::Spot flush = seek::PythonSearch(setup.search).next(scan.moment());
    seek::Provenance chain;
    seek::OriginSearch(setup.inquiry, setup.search, chain).followOperand(scan.moment(), scan.byte());
    setup.inquiry.doubts.insert(
        "buffers Python's strings, so this line has made, copied or flushed the text");
    const auto last = std::find_if(chain.links.rbegin(), chain.links.rend(), [](const seek::Link& one) {
        return one.spot.pc != 0 && one.spot.line != 0;
    });
    return last != chain.links.rend() ? last->spot : flush;
}

seek::Spot statementOfLine(const Setup& setup, const LineScan& scan) {
    const seek::HistorySearch& search = setup.search;
    const seek::Found flush = search.at(scan.moment());
    if (seek::PythonSearch(search).covers(flush.stack)) {
        return pythonLineOfText(setup, scan);
    }
    const seek::Found store = lastStoreOfByte(search, scan.moment(), scan.byte().address).value_or(flush);
    const seek::StackFrame* frame = store.hit.threadPc == 0 ? seek::authorFrame(store.stack) : nullptr;
    if (frame == nullptr) {
        throw seek::SearchError("writes that line in code without source lines, or outside its main thread");
    }
    return seek::authorsSpot(search.image(), search.lastRow(store.moment(), *frame));
}

} // namespace

LineWrites findWrittenLine(const Setup& setup, const WrittenLine& line, const seek::Mark& until) {
    if (line.line.empty()) {
        throw seek::SearchError("got a request that it cannot read");
    }
    LineScan scan(line);
    forEachKernelWrite(setup, until, std::bind_front(&LineScan::add, &scan));
    LineWrites writes = scan.writes();
    if (writes.count != 0) {
        writes.statement = statementOfLine(setup, scan);
    }
    return writes;
}

} // namespace stopline::experiment
