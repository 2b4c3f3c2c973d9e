#include "replay/seeker/questions/experiment/file_writers.h"

#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/search/call_log.h"

#include <array>
#include <map>
#include <regex>

namespace stopline::experiment {

namespace {

struct Writer {
    const char* names;
    unsigned buffer;           ///< the number of the argument
    unsigned count = 0;        ///< the same; 0: the size is unknown
    std::uint64_t unit = 1;    ///< the most bytes that one counts; 0: the next argument has them
    bool isDescriptor = false; ///< the argument points to the buffer's address
};

constexpr Writer kWriters[] = {
    {"(__)?(libc_)?p?write(64)?|_ZNSo5writeEPKcl|_gfortran_transfer_real_write", 1, 2},
    {"(_IO_)?fwrite(_unlocked)?", 0, 1, 0},
    {"_gfortran_transfer_array_write", 1, 0, 1, true},
    {"P?MPI_File_i?write(_all|_shared|_ordered)?(_begin)?(_c)?", 1},
    {"P?MPI_File_i?write_at(_all)?(_begin)?(_c)?|nc(mpi)?_i?put_var(_float|_double)?(_all)?", 2},
    {"nc(mpi)?_i?put_var1(_float|_double)?(_all)?", 3},
    {"nc(mpi)?_i?put_vara(_float|_double)?(_all)?", 4},
    {"nc(mpi)?_i?put_vars(_float|_double)?(_all)?|H5Dwrite", 5},
};

std::map<seek::Address, const Writer*> writersOf(seek::ProgramImage& image) {
    const std::regex libraries(R"(/lib(c[.-]|stdc\+\+|gfortran|hdf5|p?netcdf|stopline-mpi))");
    std::vector<std::regex> patterns;
    std::ranges::transform(kWriters, std::back_inserter(patterns),
                           [](const Writer& one) { return std::regex(one.names); });
    std::map<seek::Address, const Writer*> entries;
    for (const std::string& file : image.files().files()) {
        if (!std::regex_search(file, libraries)) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : image.files().functionsOf(file)) {
            const bool mayWrite = one.name.find("write") != std::string::npos || one.name.starts_with("nc");
            for (std::size_t i = 0; mayWrite && i < patterns.size(); ++i) {
                if (std::regex_match(one.name, patterns[i])) {
                    entries[one.begin] = &kWriters[i];
                }
            }
        }
    }
    return entries;
}

FileWrite writeOf(const Writer& writer, seek::Probe& probe) {
    const flow::Machine& machine = probe.tracee().machine();
    const auto argument = [&machine](unsigned number) -> std::uint64_t {
        return machine.number(flow::argumentBeforeCall(number, machine)); // all are in registers
    };
    FileWrite write;
    write.buffer =
        writer.isDescriptor ? probe.memory().word(argument(writer.buffer)) : argument(writer.buffer);
    if (writer.count != 0) {
        write.bytes = argument(writer.count) * (writer.unit != 0 ? writer.unit : argument(writer.count + 1));
    }
    return write;
}

} // namespace

void forEachFileWrite(seek::Inquiry& inquiry, const seek::HistorySearch& search, std::uint64_t endEvent,
                      const FileWriteVisitor& visit) {
    const seek::Mark begin{search.replays().roots().front().firstSegment};
    const std::uint64_t end = seek::CallLog(inquiry, search.replays()).callOfEvent(endEvent);
    if (end <= begin.calls) {
        return;
    }
    const auto writers = writersOf(search.image());
    seek::Wanted wanted;
    std::ranges::transform(writers, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    std::array<std::uint64_t, 2 * std::size(kWriters)> counts{};
    search.forEach({seek::Position::on(begin), seek::Mark::endOf(end - 1)}, wanted,
                   [&](const seek::Hit& hit, seek::Probe& probe) {
                       const seek::Address caller = probe.memory().word(probe.registers().sp());
                       const Writer* writer = writers.at(hit.trigger.address);
                       FileWrite write = writeOf(*writer, probe);
                       write.isIndirect = search.image().functionAt(caller - 1) == nullptr;
                       const std::size_t kind =
                           2 * std::size_t(writer - kWriters) + (write.isIndirect ? 1 : 0);
                       write.call = ++counts.at(kind) * counts.size() + kind;
                       return visit(write, hit, probe);
                   });
}

} // namespace stopline::experiment
