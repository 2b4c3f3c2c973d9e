// Finds how far a failed rank has got in the file that it was reading.
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/source/input_text.h"
#include "replay/seeker/mechanisms/search/stops/output_search.h"
#include "replay/seeker/questions/experiment/inputs/input_queries.h"
#include "replay/seeker/questions/experiment/inputs/rank_inputs.h"

#include <cstdio>
#include <sys/syscall.h>

namespace stopline::inputs {

namespace {

/// The output and the final stack of a replay in which the last read has only blanks from this offset on.
std::string endWithBlanks(const experiment::Setup& setup, const Passage& passage, std::size_t offset) {
    using experiment::FreeReplay;
    constexpr std::uint64_t kMostStack = 1 << 20;
    const Passage::Delivery& read = passage.deliveries.back();
    std::string blanks = passage.bytes.substr(offset);
    std::ranges::replace_if(
        blanks, [](char c) { return c != '\n'; }, ' ');
    std::string end;
    experiment::runWithin(setup.inquiry, std::chrono::seconds(10), [&] {
        FreeReplay replay(setup, read.moment);
        seek::Probe& probe = replay.probe();
        if (!blanks.empty()) {
            replay.write(read.address + offset - read.offset, blanks);
        }
        for (auto stop = FreeReplay::Stop::Hit; !FreeReplay::isOver(stop);
             stop = replay.advance({{}, true})) {
            const long call = stop == FreeReplay::Stop::SystemCall ? probe.registers().systemCall() : -1;
            end += call == SYS_write || call == SYS_writev ? seek::bytesToWrite(probe) : "";
        }
        const seek::Stack stack = setup.search.image().unwind(probe.tracee());
        const auto own =
            std::ranges::find_if(stack, [](const seek::StackFrame& one) { return one.function != nullptr; });
        if (own != stack.end()) {
            end += probe.memory().read(own == stack.begin() ? probe.registers().sp() : std::prev(own)->cfa,
                                       kMostStack);
        }
        end += replay.spot().place();
    });
    return end;
}

/// The rank has called fscanf since it last read a whole line.
bool hasScanned(const experiment::Setup& setup) {
    const auto entries =
        entriesOf(setup.search.image(), "/libc.", "@(*_fscanf|*_scanf|fgets|__fgets_chk|getline)");
    seek::Wanted wanted;
    std::ranges::transform(entries, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    const auto last = setup.search.last(seek::Mark::endOf(setup.inquiry.context.end.calls), wanted);
    return last && entries.at(last->hit.trigger.address).ends_with("scanf");
}

/// Libraries read ahead. Except for stdio, only an experiment shows which line the program has seen last.
std::optional<std::size_t> lastSeenLine(const experiment::Setup& setup, const Passage& passage) {
    if (passage.stream != 0 && !passage.endOfFile) {
        const auto probe = setup.search.replays().reach(seek::Mark::endOf(setup.inquiry.context.end.calls));
        const Passage::Delivery& read = passage.deliveries.back();
        const std::uint64_t taken =
            probe->memory().word(passage.stream + offsetof(FILE, _IO_read_ptr)) - read.address;
        if (taken > 0 && taken <= passage.bytes.size() - read.offset) {
            // fgets stops after a line, and fscanf before the word that it cannot convert.
            const std::size_t next = read.offset + taken;
            const bool isAfterLine = passage.bytes[next - 1] == '\n' && !hasScanned(setup);
            return isAfterLine || next == passage.bytes.size() ? next - 1 : next;
        }
    }
    std::vector<std::size_t> starts;
    for (const std::string_view line :
         source::inputLines(std::string_view(passage.bytes).substr(passage.deliveries.back().offset))) {
        starts.push_back(std::size_t(line.data() - passage.bytes.data()));
    }
    const std::string control = endWithBlanks(setup, passage, passage.bytes.size());
    const auto matters = [&](std::size_t start) { return endWithBlanks(setup, passage, start) != control; };
    const auto unseen =
        matters(passage.bytes.size()) ? starts.begin() : std::ranges::partition_point(starts, matters);
    return unseen != starts.begin() ? std::optional(*std::prev(unseen)) : std::nullopt;
}

std::uint64_t bytesOfFortranArray(const process::ProcessMemory& memory, seek::Address descriptor) {
    // The offsets in the array descriptor of gfortran 8 and later.
    constexpr std::uint64_t kElementBytes = 16;
    constexpr std::uint64_t kRank = 28;
    constexpr std::uint64_t kFirstBounds = 48;
    constexpr std::uint64_t kDimensionBytes = 24;
    std::uint64_t bytes = memory.word(descriptor + kElementBytes);
    for (std::uint64_t i = 0; i < memory.word(descriptor + kRank, 1); ++i) {
        const seek::Address lower = descriptor + kFirstBounds + i * kDimensionBytes;
        bytes *= memory.word(lower + sizeof lower) - memory.word(lower) + 1;
    }
    return bytes;
}

/// Of the unformatted read that is under way. 0 if it is none of the known functions.
std::uint64_t wantedBytes(const seek::HistorySearch& search, const seek::Found& read) {
    auto entries = entriesOf(search.image(), "/libgfortran", "_gfortran_transfer_array");
    entries.merge(entriesOf(search.image(), "/libc.", "fread"));
    entries.merge(entriesOf(search.image(), "/libstdc++", "_ZNSi4readEPcl"));
    const seek::StackFrame* caller = seek::programFrame(read.stack);
    for (const auto& [entry, name] : entries) {
        const auto call =
            search.lastIn({seek::Position::on({read.moment().calls}), read.moment()}, {{{entry}}});
        if (call && caller != nullptr && call->stack.size() > 1 && call->stack[1].pc == caller->pc) {
            const auto probe = search.replays().reach(call->moment());
            const seek::Registers& registers = probe->registers();
            return name.starts_with("_gfortran")
                       ? bytesOfFortranArray(probe->memory(), registers.argument(1))
                       : registers.argument(2) * (name == "fread" ? registers.argument(1) : 1);
        }
    }
    return 0;
}

} // namespace

LastRead findLastRead(const experiment::Setup& setup) {
    constexpr std::uint64_t kMostCallsSince = 100;
    const seek::HistorySearch& search = setup.search;
    const std::uint64_t end = setup.inquiry.context.end.calls;
    const std::set<std::uint64_t> reading = readingSegments(setup);
    if (reading.empty() || *reading.rbegin() + kMostCallsSince < end) {
        return {};
    }
    const FileHooks hooks = fileHooksOf(search.image());
    RankInputs inputs(setup, hooks);
    inputs.addFiles(end, true);
    const seek::Spot failure = seek::authorsSpot(search.image(), search.at(seek::Mark::endOf(end)));
    const Passage* passage = inputs.lastRead();
    LastRead last = inputs.failedOpen();
    if (last.kind == LastRead::Kind::None && passage != nullptr && passage->isOpen) {
        const bool isText = !passage->bytes.empty() && passage->isText();
        const auto line = isText ? lastSeenLine(setup, *passage) : std::nullopt;
        if (line) {
            last = {LastRead::Kind::Line, inputs.sourceOf(*passage, *line), failure};
            const std::size_t next = passage->bytes.find('\n', *line);
            last.isAtEnd =
                passage->endOfFile && passage->bytes.find_first_not_of(" \t\r\n", next) == std::string::npos;
        } else if (passage->isShort) {
            const seek::Found read =
                search.at(passage->endOfFile ? *passage->endOfFile : passage->deliveries.back().moment);
            last = {LastRead::Kind::EndOfFile, passage->source, seek::authorsSpot(search.image(), read)};
            last.wantedBytes = isText ? 0 : wantedBytes(search, read);
            last.soughtByte = passage->source.position;
            last.source.position += passage->bytes.size();
            // A short read can also have filled a library's buffer.
            if (!passage->endOfFile && last.spot.place() != failure.place() &&
                last.wantedBytes <= passage->bytes.size()) {
                last = {};
            }
        }
    }
    last.spot.pc = 0;
    return last;
}

} // namespace stopline::inputs
