// Finds an element of a binary file in the buffers that a rank has given to the functions that write.
// The answer's address identifies the call. As the `until` of a request to another run, it admits only the
// same call, and only the offset that is the address of the witness.
#include "replay/seeker/questions/experiment/file_writers.h"
#include "replay/seeker/questions/experiment/queries.h"

#include <bit>

namespace stopline::experiment {

namespace {

/// Keeps the place that fits the element best.
class BufferScan {
  public:
    BufferScan(const WrittenElement& wanted, std::optional<std::uint64_t> offset)
        : m_wanted(wanted), m_offset(offset) {}

    /// At the entry of the function. True if its buffer has a better place.
    bool examine(const FileWrite& write, seek::Probe& probe) {
        constexpr std::uint64_t kPieceBytes = 1 << 20;
        constexpr std::uint64_t kRoomForGhosts = 4;
        const seek::Address buffer = write.buffer;
        const bool isIndirect = write.isIndirect;
        const std::uint64_t size =
            write.bytes.value_or(m_wanted.arrayLength * sizeof(double) * kRoomForGhosts);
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

std::optional<NumberWrite> findWrittenElement(const Setup& setup, const WrittenRequest& request) {
    const seek::HistorySearch& search = setup.search;
    const std::uint64_t onlyCall = request.onlyCall;
    BufferScan scan(request.element, onlyCall != 0 ? std::optional(request.onlyOffset) : std::nullopt);
    std::optional<NumberWrite> best;
    const auto examine = [&](const FileWrite& write, const seek::Hit& hit, seek::Probe& probe) {
        if ((onlyCall == 0 || write.call == onlyCall) && scan.examine(write, probe)) {
            best = NumberWrite{.argument = {.cell = scan.cell(), .moment = hit.position.at, .real = true},
                               .statement = seek::authorsSpot(search.image(), search.describe(hit, probe)),
                               .call = write.call,
                               .fit = scan.fit()};
        }
        return write.call != onlyCall;
    };
    forEachFileWrite(setup.inquiry, search, request.endEvent, examine);
    return best;
}

} // namespace stopline::experiment
