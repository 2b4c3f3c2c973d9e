// Finds a number that was read from a file in the data that a rank has written, by the bytes around it.
#include "replay/protocol/read_number.h"
#include "replay/seeker/questions/experiment/kernel_writes.h"

#include <algorithm>
#include <ranges>

namespace stopline::experiment {

namespace {

/// Keeps the last place at which the most bytes around the number agree. Not all of them need to: other ranks
/// can write the neighbours, and Fortran fills in the length of a record later.
class NumberScan {
  public:
    explicit NumberScan(const inputs::ReadNumber& wanted) : m_wanted(wanted) {}

    void add(std::uint64_t, const seek::Mark& moment, const seek::Cell& buffer) {
        constexpr std::uint64_t kMostEqualPlaces = 100'000;
        const std::string_view data = buffer.bytes;
        for (std::size_t at = data.find(m_wanted.bytes);
             at != std::string::npos && m_equalPlaces < kMostEqualPlaces;
             at = data.find(m_wanted.bytes, at + 1)) {
            const std::size_t fit =
                commonLength(std::views::reverse(data.substr(0, at)), std::views::reverse(m_wanted.before)) +
                commonLength(data.substr(at + m_wanted.bytes.size()), m_wanted.after);
            if (fit >= m_fit) {
                m_equalPlaces = fit == m_fit ? m_equalPlaces + 1 : 1;
                m_fit = fit;
                m_number = {.cell = {buffer.address + at, m_wanted.bytes}, .moment = moment};
            }
        }
    }

    [[nodiscard]] LineWrites writes() const {
        const std::size_t context = m_wanted.before.size() + m_wanted.after.size();
        return {.hasContext = 4 * m_fit >= context, .count = m_equalPlaces};
    }
    [[nodiscard]] const seek::Operand& number() const { return m_number; }

  private:
    static std::size_t commonLength(const auto& one, const auto& other) {
        return std::size_t(std::ranges::mismatch(one, other).in1 - one.begin());
    }

    const inputs::ReadNumber& m_wanted;
    std::size_t m_fit = 0;
    std::uint64_t m_equalPlaces = 0;
    seek::Operand m_number;
};

LineWrites findInBinaryData(const Setup& setup, const inputs::ReadNumber& read) {
    NumberScan scan(read);
    forEachKernelWrite(setup, read.until, std::bind_front(&NumberScan::add, &scan));
    LineWrites writes = scan.writes();
    if (writes.count != 0) {
        writes.statement = spotAt(setup, scan.number().moment);
        writes.number = scan.number();
    }
    return writes;
}

LineWrites findInText(const Setup& setup, const inputs::ReadNumber& read) {
    const std::size_t lineStart = read.before.rfind('\n') + 1;
    const std::string start = read.before.substr(lineStart);
    LineWrites writes = findWrittenLine(
        setup, {read.before.substr(0, lineStart), start + read.bytes, read.after}, read.until);
    // The formatted number is known only by its text, so an equal one before it would be taken.
    if (writes.statement.line == 0 || start.find(read.bytes) != std::string::npos) {
        return writes;
    }
    const FormattedRequest format{
        .number = read.bytes, .begin = writes.statement.moment, .endEvent = writes.statement.event + 1};
    const std::optional<NumberWrite> formatted = findFormattedNumber(setup, format);
    if (formatted && formatted->statement.place() == writes.statement.place()) {
        writes.number = formatted->argument;
    }
    return writes;
}

} // namespace

LineWrites findWriterOfNumber(const Setup& setup, const inputs::ReadNumber& read) {
    if (read.bytes.empty()) {
        throw seek::SearchError("got a request that it cannot read");
    }
    return read.isText ? findInText(setup, read) : findInBinaryData(setup, read);
}

} // namespace stopline::experiment
