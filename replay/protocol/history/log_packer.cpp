#include "replay/protocol/history/log_packer.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/positional.h"
#include "tracelib/format/byte_reader.h"
#include "tracelib/format/varint.h"

#include <bit>
#include <utility>
#include <zstd.h>

namespace stopline::history {

using trace::CallRecord;

namespace {

// A record begins with one of these numbers. A higher one is kFirstModel + 2 * the index of a model, plus 1
// if the record becomes a further model. Otherwise it replaces that one.
constexpr std::uint64_t kLiteral = 0;
constexpr std::uint64_t kLiteralModel = 1;
constexpr std::uint64_t kFirstModel = 2;

constexpr std::size_t kWordBytes = sizeof(std::uint64_t);
constexpr std::size_t kMostModelBytes = std::size_t{2} << 20;
constexpr std::size_t kFullPackedBytes = std::size_t{2} << 20;
constexpr std::size_t kFullCallBytes = std::size_t{32} << 20;
/// A record has less than 4 GiB.
constexpr std::uint64_t kMostUnpackedBytes = std::uint64_t{5} << 30;

constexpr std::uint64_t zigzag(std::uint64_t difference) {
    return difference << 1 ^ std::uint64_t(std::int64_t(difference) >> 63);
}

constexpr std::uint64_t unzigzag(std::uint64_t code) {
    return code >> 1 ^ (0 - (code & 1));
}

HistoryError damagedBlock() {
    return HistoryError("a block of its log is damaged");
}

constexpr int kStructureLevel = 3;
/// Contents are mostly floating-point numbers, for which a higher level gains little.
constexpr int kContentLevel = 1;

std::string compressBytes(std::string_view bytes, int level = kStructureLevel) {
    if (bytes.empty()) {
        return {};
    }
    std::string packed(ZSTD_compressBound(bytes.size()), '\0');
    const std::size_t size = ZSTD_compress(packed.data(), packed.size(), bytes.data(), bytes.size(), level);
    if (ZSTD_isError(size) != 0) {
        throw HistoryError(std::string("its log cannot be compressed (") + ZSTD_getErrorName(size) + ")");
    }
    packed.resize(size);
    return packed;
}

std::string expandBytes(std::string_view packed, std::uint64_t mostBytes) {
    if (packed.empty()) {
        return {};
    }
    const unsigned long long size = ZSTD_getFrameContentSize(packed.data(), packed.size());
    if (size > std::min(mostBytes, kMostUnpackedBytes)) { // also the two codes for errors
        throw damagedBlock();
    }
    std::string bytes(size, '\0');
    if (ZSTD_decompress(bytes.data(), bytes.size(), packed.data(), packed.size()) != size) {
        throw damagedBlock();
    }
    return bytes;
}

struct PackedCalls {
    std::string structure;
    std::string differences;
    std::string literals;

    auto fields() { return std::tie(structure, differences, literals); }
};

/// Other long inputs, such as the contents of a file, do not resemble each other word by word.
bool suitsModel(const CallRecord& record) {
    constexpr std::size_t kMostInputBytes = 256;
    return trace::asInput(record) == nullptr || trace::asLabels(record) != nullptr ||
           record.bytes <= kMostInputBytes;
}

/// The hash only chooses a model, so a collision costs space and nothing else.
template <typename... Parts>
std::uint64_t hashOfParts(Parts... parts) {
    std::uint64_t hash = 0;
    ((hash = std::rotl((hash ^ parts) * 0x9e3779b97f4a7c15ULL, 32)), ...);
    return hash;
}

class CallUnpacker {
  public:
    explicit CallUnpacker(const PackedCalls& packed)
        : m_structure(std::as_bytes(std::span(packed.structure))),
          m_differences(std::as_bytes(std::span(packed.differences))), m_literals(packed.literals) {}

    [[nodiscard]] bool atEnd() const { return m_structure.atEnd(); }

    void appendNext(std::string& out) {
        const std::uint64_t code = m_structure.varint();
        if (code < kFirstModel) {
            readLiteral();
        } else {
            readDifferences((code - kFirstModel) / 2);
        }
        if (!m_structure.ok() || !m_differences.ok() || m_record.size() * kWordBytes < sizeof(CallRecord)) {
            throw damagedBlock();
        }
        if (code % 2 == 1) {
            m_models.push_back(m_record);
        } else if (code != kLiteral) {
            m_models[(code - kFirstModel) / 2] = m_record;
        }
        restoreNumbers();
        out.append(reinterpret_cast<const char*>(m_record.data()), m_record.size() * kWordBytes);
    }

  private:
    void readLiteral() {
        m_record.resize(m_structure.varintUpTo(m_literals.size() / kWordBytes));
        m_literals.remove_prefix(
            m_literals.copy(reinterpret_cast<char*>(m_record.data()), m_record.size() * kWordBytes));
    }

    void readDifferences(std::uint64_t model) {
        if (model >= m_models.size()) {
            throw damagedBlock();
        }
        m_record = m_models[model];
        std::size_t next = 0;
        while (const std::uint64_t step = m_structure.varintUpTo(m_record.size() - next)) {
            next += step;
            m_record[next - 1] += unzigzag(m_differences.varint());
        }
    }

    void restoreNumbers() {
        const std::span<const std::byte> bytes = std::as_bytes(std::span(m_record));
        auto& record = *reinterpret_cast<CallRecord*>(m_record.data());
        const bool isInput = record.function == trace::kInputRecord;
        if (record.bytes != bytes.size() || (isInput && record.bytes < sizeof(trace::InputRecord))) {
            throw damagedBlock();
        }
        record.call = m_call += record.call;
        record.event = m_event += record.event;
        record.checksum = trace::recordChecksum(record);
        if (trace::validRecord(bytes) == nullptr) {
            throw damagedBlock();
        }
        if (isInput) {
            auto& input = reinterpret_cast<trace::InputRecord&>(record);
            input.hash = trace::contentHash(input.data().data(), input.data().size());
        }
        changePayloads(record, [this](const trace::Effect& effect, trace::Payload& payload) {
            if (hasContents(effect.kind) && payload.position != trace::kAbsentContents) {
                payload.position = m_contentPosition + unzigzag(payload.position);
                m_contentPosition = payload.position + effect.value;
            }
        });
        record.checksum = trace::recordChecksum(record);
    }

    trace::ByteReader m_structure;
    trace::ByteReader m_differences;
    std::string_view m_literals;
    std::vector<std::uint64_t> m_record;
    std::vector<std::vector<std::uint64_t>> m_models;
    std::uint64_t m_call = 0;
    std::uint64_t m_event = 0;
    std::uint64_t m_contentPosition = 0;
};

} // namespace

LogPacker::LogPacker(const trace::LogPosition& begin)
    : m_block{.callsBegin = begin.bytes[trace::kCallStream],
              .contentsBegin = begin.bytes[trace::kContentStream]} {}

void LogPacker::addLiteral(bool isRemembered) {
    trace::appendVarint(m_structure, isRemembered ? kLiteralModel : kLiteral);
    trace::appendVarint(m_structure, m_record.size());
    m_literals.append(reinterpret_cast<const char*>(m_record.data()), m_record.size() * kWordBytes);
}

void LogPacker::addDifferences(const Words& base) {
    // Most records equal their models, which a wide comparison shows fastest.
    const std::size_t words = m_record == base ? 0 : m_record.size();
    std::size_t next = 0;
    for (std::size_t i = 0; i < words; ++i) {
        if (m_record[i] != base[i]) {
            trace::appendVarint(m_structure, i + 1 - std::exchange(next, i + 1));
            trace::appendVarint(m_differences, zigzag(m_record[i] - base[i]));
        }
    }
    trace::appendVarint(m_structure, 0);
}

void LogPacker::add(const CallRecord& record) {
    m_block.callBytes += record.bytes;
    const auto* words = reinterpret_cast<const std::uint64_t*>(&record);
    m_record.assign(words, words + record.bytes / kWordBytes);
    auto& plain = *reinterpret_cast<CallRecord*>(m_record.data());
    plain.checksum = 0;
    plain.call -= std::exchange(m_call, record.call);
    plain.event -= std::exchange(m_event, record.event);
    const trace::InputRecord* input = trace::asInput(record);
    if (input != nullptr) {
        reinterpret_cast<trace::InputRecord&>(plain).hash = 0;
    }
    changePayloads(plain, [this](const trace::Effect& effect, trace::Payload& payload) {
        if (hasContents(effect.kind) && payload.position != trace::kAbsentContents) {
            const std::uint64_t expected = std::exchange(m_contentPosition, payload.position + effect.value);
            payload.position = zigzag(payload.position - expected);
        }
    });
    if (!suitsModel(record)) {
        return addLiteral(false);
    }

    const std::uint64_t ofSize =
        hashOfParts(record.function, record.bytes, input != nullptr ? record.arguments : 0U);
    const std::uint64_t ofCall = hashOfParts(ofSize, record.arguments, input != nullptr ? input->key : 0U);
    const auto modelIn = [this](const auto& table, std::uint64_t key) {
        const auto found = table.find(key);
        const bool fits = found != table.end() && m_models[found->second].size() == m_record.size();
        return fits ? std::optional(found->second) : std::nullopt;
    };
    const std::optional<std::size_t> own = modelIn(m_modelOfCall, ofCall);
    const std::optional<std::size_t> base = own ? own : modelIn(m_modelOfSize, ofSize);
    const bool isNewModel = !own && m_modelBytes + record.bytes <= kMostModelBytes;
    if (base) {
        trace::appendVarint(m_structure, kFirstModel + 2 * *base + (isNewModel ? 1 : 0));
        addDifferences(m_models[*base]);
    } else {
        addLiteral(isNewModel);
    }
    if (isNewModel) {
        m_modelOfCall[ofCall] = m_modelOfSize[ofSize] = m_models.size();
        m_models.push_back(m_record);
        m_modelBytes += record.bytes;
    } else if (base) {
        m_models[*base].swap(m_record);
    }
}

bool LogPacker::isFull() const {
    return m_block.callBytes >= kFullCallBytes ||
           m_structure.size() + m_differences.size() + m_literals.size() + m_contents.size() >=
               kFullPackedBytes;
}

LogBlock LogPacker::takeBlock() {
    LogBlock block = m_block;
    block.contentBytes = m_contents.size();
    block.marks = compressBytes(positional::encode(std::move(m_marks)));
    block.calls = compressBytes(positional::encode(PackedCalls{.structure = std::move(m_structure),
                                                               .differences = std::move(m_differences),
                                                               .literals = std::move(m_literals)}));
    block.contents = compressBytes(m_contents, kContentLevel);
    *this =
        LogPacker({.bytes = {block.callsBegin + block.callBytes, block.contentsBegin + block.contentBytes}});
    return block;
}

std::string unpackCalls(const LogBlock& block) {
    constexpr std::uint64_t kMostGrowth = 3; // a changed word takes up to 10 bytes, and its place up to 5
    constexpr std::uint64_t kEmptyBytes = 24;
    const auto packed = positional::decode<PackedCalls>(
        expandBytes(block.calls, kMostGrowth * block.callBytes + kEmptyBytes));
    if (!packed || block.callBytes > kMostUnpackedBytes) {
        throw damagedBlock();
    }
    std::string calls;
    for (CallUnpacker unpacker(*packed); !unpacker.atEnd() && calls.size() <= block.callBytes;) {
        unpacker.appendNext(calls);
    }
    if (calls.size() != block.callBytes) {
        throw damagedBlock();
    }
    return calls;
}

std::string unpackContents(const LogBlock& block) {
    std::string contents = expandBytes(block.contents, block.contentBytes);
    if (contents.size() != block.contentBytes) {
        throw damagedBlock();
    }
    return contents;
}

std::vector<LogMark> unpackMarks(const LogBlock& block) {
    constexpr std::uint64_t kMostMarkBytes = std::uint64_t{16} << 20;
    auto marks = positional::decode<std::vector<LogMark>>(expandBytes(block.marks, kMostMarkBytes));
    if (!marks) {
        throw damagedBlock();
    }
    return std::move(*marks);
}

std::string packCounts(const SentCounts& counts) {
    return compressBytes(positional::encode(counts), kContentLevel);
}

SentCounts unpackCounts(std::string_view packed) {
    std::optional<SentCounts> counts =
        positional::decode<SentCounts>(expandBytes(packed, kMostUnpackedBytes));
    if (!counts) {
        throw HistoryError("the counts of its messages are damaged");
    }
    return std::move(*counts);
}

} // namespace stopline::history
