#include "replay/seeker/questions/experiment/kernel_writes.h"

#include <algorithm>
#include <map>

namespace stopline::experiment {

namespace {

/// By their entries: whether they take a list of buffers.
std::map<seek::Address, bool> kernelWriters(seek::ProgramImage& image) {
    std::map<seek::Address, bool> entries;
    for (const std::string& file : image.files().files()) {
        const auto is = [&file](const char* library) { return file.find(library) != std::string::npos; };
        if (!is("/libc.so") && !is("/libc-") && !is("/libpthread")) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : image.files().functionsOf(file)) {
            std::string_view name = one.name;
            for (const std::string_view prefix : {"__", "GI_", "__", "libc_"}) {
                name.remove_prefix(name.starts_with(prefix) ? prefix.size() : 0);
            }
            if (name == "write" || name == "pwrite" || name == "pwrite64" || name == "writev") {
                entries[one.begin] = name == "writev";
            }
        }
    }
    return entries;
}

void reportWrite(const seek::Mark& moment, const seek::Probe& probe, bool isList,
                 const WriteHandler& handler) {
    constexpr std::uint64_t kPieceBytes = 16 << 20;
    const seek::Registers& call = probe.registers();
    const auto descriptor = std::uint32_t(call.argument(0));
    const std::uint32_t parts = isList ? std::uint32_t(call.argument(2)) : 1;
    for (std::uint64_t part = 0; descriptor > 2 && part < parts; ++part) {
        const seek::Address entry = call.argument(1) + part * 2 * sizeof(seek::Address);
        const seek::Address data = isList ? probe.memory().word(entry) : call.argument(1);
        const std::uint64_t size =
            isList ? probe.memory().word(entry + sizeof(seek::Address)) : call.argument(2);
        for (std::uint64_t at = 0; at < size; at += kPieceBytes) {
            handler(descriptor, moment,
                    {data + at, probe.memory().read(data + at, std::min(size - at, kPieceBytes))});
        }
    }
}

} // namespace

void forEachKernelWrite(const Setup& setup, const seek::Mark& until, const WriteHandler& handler) {
    const seek::HistorySearch& search = setup.search;
    const auto writers = kernelWriters(search.image());
    seek::Wanted wanted;
    std::ranges::transform(writers, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    std::vector<seek::Window> windows = search.windowsBefore(
        until != seek::Mark() ? until : seek::Mark::endOf(setup.inquiry.context.end.calls));
    std::ranges::reverse(windows);
    for (const seek::Window& window : windows) {
        search.forEach(window, wanted, [&](const seek::Hit& hit, seek::Probe& probe) {
            reportWrite(hit.position.at, probe, writers.at(hit.trigger.address), handler);
            return true;
        });
    }
}

} // namespace stopline::experiment
