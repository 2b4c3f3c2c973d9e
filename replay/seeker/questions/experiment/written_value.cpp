// Finds an element of a binary file in the buffers that a rank has given to the functions that write.
// The answer's address identifies the call. As the `until` of a request to another run, it admits only the
// same call, and only the offset that is the address of the witness.
#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/questions/experiment/queries.h"

#include <array>
#include <bit>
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

/// Keeps the place that fits the element best.
class BufferScan {
  public:
    BufferScan(const WrittenElement& wanted, std::optional<std::uint64_t> offset)
        : m_wanted(wanted), m_offset(offset) {}

    /// At the entry of the function. True if its buffer has a better place.
    bool examine(const Writer& writer, seek::Probe& probe, bool isIndirect) {
        constexpr std::uint64_t kPieceBytes = 1 << 20;
        constexpr std::uint64_t kRoomForGhosts = 4;
        const flow::Machine& machine = probe.tracee().machine();
        const auto argument = [&machine](unsigned number) -> std::uint64_t {
            return machine.number(flow::argumentBeforeCall(number, machine)); // all are in registers
        };
        const seek::Address buffer =
            writer.isDescriptor ? probe.memory().word(argument(writer.buffer)) : argument(writer.buffer);
        const std::uint64_t size =
            writer.count == 0
                ? m_wanted.arrayLength * sizeof(double) * kRoomForGhosts
                : argument(writer.count) * (writer.unit != 0 ? writer.unit : argument(writer.count + 1));
        const std::optional<WriteFit> before = m_fit;
        for (std::uint64_t at = 0; at < size && (!m_fit || WriteFit{0, isIndirect, at} < *m_fit);
             at += kPieceBytes) {
            const std::string bytes = probe.memory().read(buffer + at, std::min(size - at, kPieceBytes));
            scan<double>(bytes, buffer, {0, isIndirect, at});
            scan<float>(bytes, buffer, {0, isIndirect, at});
            if (bytes.size() < kPieceBytes) {
                break;
            }
        }
        return m_fit != before;
    }

    [[nodiscard]] const seek::Cell& cell() const { return m_cell; }
    [[nodiscard]] WriteFit fit() const { return m_fit.value(); }

  private:
    /// The library may convert between floats and doubles.
    template <typename Real>
    [[nodiscard]] bool holds(const std::string& bytes, std::size_t index, double value) const {
        Real own = 0;
        if (index >= bytes.size() / sizeof own) {
            return false;
        }
        std::copy_n(bytes.data() + index * sizeof own, sizeof own, reinterpret_cast<char*>(&own));
        const double stored = m_wanted.isSingle ? double(float(own)) : double(own);
        return std::bit_cast<std::uint64_t>(stored) == std::bit_cast<std::uint64_t>(value);
    }

    template <typename Real>
    void scan(const std::string& bytes, seek::Address buffer, WriteFit start) {
        for (std::size_t i = 0; i < bytes.size() / sizeof(Real); ++i) {
            if (!holds<Real>(bytes, i, m_wanted.value)) {
                continue;
            }
            const WriteFit fit{int(!holds<Real>(bytes, i - 1, m_wanted.before)) +
                                   int(!holds<Real>(bytes, i + 1, m_wanted.after)),
                               start.isIndirect, start.offset + i * sizeof(Real)};
            if ((!m_fit || fit < *m_fit) && fit.offset == m_offset.value_or(fit.offset)) {
                m_fit = fit;
                m_cell = {buffer + fit.offset, bytes.substr(i * sizeof(Real), sizeof(Real))};
            }
        }
    }

    WrittenElement m_wanted;
    std::optional<std::uint64_t> m_offset;
    std::optional<WriteFit> m_fit;
    seek::Cell m_cell;
};

} // namespace

void findWrittenElement(const Setup& setup, seek::Answer& answer) {
    const seek::HistorySearch& search = setup.search;
    const auto element = wire::decode<WrittenElement>(setup.request.change.value);
    const seek::Mark begin{search.replays().roots().front().firstSegment};
    const std::uint64_t end =
        seek::CallLog(setup.inquiry, search.replays()).callOfEvent(setup.request.change.event);
    if (!element || end <= begin.calls) {
        return;
    }
    const auto writers = writersOf(search.image());
    seek::Wanted wanted;
    std::ranges::transform(writers, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    const std::uint64_t onlyCall = setup.request.until;
    BufferScan scan(*element,
                    onlyCall != 0 ? std::optional(setup.request.witness.cell.address) : std::nullopt);
    std::array<std::uint64_t, 2 * std::size(kWriters)> counts{};
    search.forEach({seek::Position::on(begin), seek::Mark::endOf(end - 1)}, wanted,
                   [&](const seek::Hit& hit, seek::Probe& probe) {
                       const seek::Address caller = probe.memory().word(probe.registers().sp());
                       const Writer* writer = writers.at(hit.trigger.address);
                       const bool isIndirect = search.image().functionAt(caller - 1) == nullptr;
                       const std::size_t kind = 2 * std::size_t(writer - kWriters) + (isIndirect ? 1 : 0);
                       const std::uint64_t call = ++counts.at(kind) * counts.size() + kind;
                       if ((onlyCall == 0 || call == onlyCall) && scan.examine(*writer, probe, isIndirect)) {
                           answer.address = call;
                           seek::Operand operand{.cell = scan.cell(), .real = true};
                           operand.moment = hit.position.at;
                           answer.computation.operands = {operand};
                           answer.spot = seek::authorsSpot(search.image(), search.describe(hit, probe));
                           answer.result = wire::Box::of(scan.fit());
                       }
                       return call != onlyCall;
                   });
}

} // namespace stopline::experiment
