#include "replay/model/timeline/storage/details_table.h"

#include "tracelib/format/varint.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <vector>

namespace stopline::replay {

namespace {

constexpr std::uint32_t kEntriesPerGroup = 16;

/// Has a value for each field that forEachVaryingField() leaves out.
using DetailsSort = std::array<std::uint64_t, 5>;

DetailsSort sortOf(const trace::EventDetails& d) {
    const auto active = std::ranges::count_if(
        d.requests, [](trace::RequestRef ref) { return ref.back != trace::RequestRef::kNull; });
    const bool cancels =
        std::ranges::any_of(d.completions, [](const trace::Completion& one) { return one.status.cancelled; });
    std::uint64_t flags = d.thread;
    for (const bool flag : {d.kind == trace::EventKind::Begin, d.flag, d.shared, d.truncated, cancels,
                            active > 0, active > 1, d.recvPeer == kAnySource, d.recvPeer == kProcNull}) {
        flags = flags << 1U | (flag ? 1U : 0U);
    }
    return {d.site.value(), flags, std::uint64_t(d.function) << 32U | std::uint32_t(d.error),
            std::uint64_t{d.requests.size()} << 32U | d.completions.size(), d.peers.size()};
}

/// Visits the same field of both. Their lists have equal sizes.
template <typename Details, typename Visit>
[[gnu::always_inline]] inline void forEachVaryingField(Details& a, const trace::EventDetails& b,
                                                       Visit&& visit) {
    const auto visitStatus = [&visit](auto& x, const trace::Status& y) {
        visit(x.source, y.source);
        visit(x.tag, y.tag);
        visit(x.bytes, y.bytes);
        visit(x.cancelled, y.cancelled);
    };
    visit(a.comm, b.comm);
    visit(a.sendPeer, b.sendPeer);
    visit(a.sendTag, b.sendTag);
    visit(a.sendBytes, b.sendBytes);
    visit(a.recvPeer, b.recvPeer);
    visit(a.recvTag, b.recvTag);
    visit(a.recvBytes, b.recvBytes);
    visit(a.root, b.root);
    visit(a.mode, b.mode);
    visit(a.errorCode, b.errorCode);
    visit(a.newComm, b.newComm);
    visit(a.message.back, b.message.back);
    visitStatus(a.status, b.status);
    for (std::size_t i = 0; i < b.peers.size(); ++i) {
        visit(a.peers[i], b.peers[i]);
    }
    for (std::size_t i = 0; i < b.requests.size(); ++i) {
        visit(a.requests[i].back, b.requests[i].back);
    }
    for (std::size_t i = 0; i < b.completions.size(); ++i) {
        visit(a.completions[i].request.back, b.completions[i].request.back);
        visit(a.completions[i].index, b.completions[i].index);
        visitStatus(a.completions[i].status, b.completions[i].status);
        visit(a.completions[i].error, b.completions[i].error);
        visit(a.completions[i].errorCode, b.completions[i].errorCode);
    }
}

/// Fields of 32 bits count as signed, so that their special values lie near 0.
template <typename Field>
std::uint64_t wordOfField(Field field) {
    if constexpr (std::is_class_v<Field>) {
        return wordOfField(field.value());
    } else if constexpr (sizeof(Field) == sizeof(std::int32_t)) {
        return static_cast<std::uint64_t>(std::int64_t{static_cast<std::int32_t>(field)});
    } else {
        return static_cast<std::uint64_t>(field);
    }
}

template <typename Field>
Field fieldOfWord(std::uint64_t word) {
    if constexpr (std::is_class_v<Field>) {
        return Field{static_cast<std::uint32_t>(word)};
    } else {
        return static_cast<Field>(word);
    }
}

} // namespace

std::uint32_t DetailsTable::add(trace::EventDetails details) {
    const auto id = static_cast<std::uint32_t>(m_size++);
    if (id < kPlain) {
        return addSample(std::move(details));
    }
    const std::uint32_t sample = findSample(details);
    thread_local std::vector<std::uint8_t> bytes;
    bytes.clear();
    trace::appendVarint(bytes, sample - kPlain);
    std::uint64_t equal = 0;
    forEachVaryingField(details, m_samples[sample], [&equal](auto own, auto usual) {
        const std::uint64_t difference = wordOfField(own) - wordOfField(usual);
        if (difference == 0) {
            ++equal;
            return;
        }
        trace::appendVarint(bytes, std::exchange(equal, 0));
        trace::appendVarint(bytes, (difference << 1U) ^ (0 - (difference >> 63U)));
    });
    if ((id - kPlain) % kEntriesPerGroup == 0) {
        m_groupStarts.push_back(m_entries.size());
    }
    trace::appendVarint(m_entries, bytes.size());
    for (const std::uint8_t byte : bytes) {
        m_entries.push_back(byte);
    }
    return id;
}

std::uint32_t DetailsTable::addSample(trace::EventDetails details) {
    m_sampleBytes += bytesOf(details);
    m_samples.push_back(std::move(details));
    return static_cast<std::uint32_t>(m_samples.size() - 1);
}

std::uint32_t DetailsTable::findSample(const trace::EventDetails& details) {
    const DetailsSort sort = sortOf(details);
    const std::uint64_t hash =
        std::accumulate(sort.begin(), sort.end(), std::uint64_t{0}, [](auto sum, auto word) {
            return (sum ^ word) * 0x9e3779b97f4a7c15ULL + (sum >> 32U);
        });
    for (auto [known, end] = m_sampleByHash.equal_range(hash); known != end; ++known) {
        if (sortOf(m_samples[known->second]) == sort) {
            return known->second;
        }
    }
    return m_sampleByHash.emplace(hash, addSample(details))->second;
}

std::span<const std::uint8_t> DetailsTable::entry(std::uint32_t id) const {
    const std::uint8_t* in = m_entries.begin() + m_groupStarts[(id - kPlain) / kEntriesPerGroup];
    std::uint64_t length = trace::takeVarint(in);
    for (std::uint32_t skipped = (id - kPlain) % kEntriesPerGroup; skipped > 0; --skipped) {
        in += length;
        length = trace::takeVarint(in);
    }
    return {in, length};
}

std::uint32_t DetailsTable::packedSampleOf(std::uint32_t id) const {
    const std::uint8_t* in = entry(id).data();
    return kPlain + static_cast<std::uint32_t>(trace::takeVarint(in));
}

const trace::EventDetails& DetailsTable::unpack(std::uint32_t id, trace::EventDetails& into) const {
    const std::span<const std::uint8_t> bytes = entry(id);
    const std::uint8_t* in = bytes.data();
    const trace::EventDetails& sample = m_samples[kPlain + trace::takeVarint(in)];
    into = sample;
    const auto takeEqual = [&] {
        return in == bytes.data() + bytes.size() ? UINT64_MAX : trace::takeVarint(in);
    };
    std::uint64_t equal = takeEqual();
    forEachVaryingField(into, sample, [&]<typename Field>(Field& own, Field usual) {
        if (equal-- == 0) {
            const std::uint64_t code = trace::takeVarint(in);
            own = fieldOfWord<Field>(wordOfField(usual) + ((code >> 1U) ^ (0 - (code & 1U))));
            equal = takeEqual();
        }
    });
    return into;
}

trace::EventDetails DetailsTable::operator[](std::uint32_t id) const {
    if (id < kPlain) {
        return m_samples[id];
    }
    trace::EventDetails details;
    unpack(id, details);
    return details;
}

std::shared_ptr<const trace::EventDetails> DetailsTable::shared(std::uint32_t id) const {
    if (id < kPlain) {
        return {std::shared_ptr<void>(), &m_samples[id]};
    }
    const auto details = std::make_shared<trace::EventDetails>();
    unpack(id, *details);
    return details;
}

std::size_t DetailsTable::bytes() const {
    return m_sampleBytes + m_entries.bytes() + m_groupStarts.bytes();
}

std::size_t DetailsTable::bytesOf(const trace::EventDetails& details) {
    return sizeof details + std::span(details.requests).size_bytes() +
           std::span(details.completions).size_bytes() + std::span(details.peers).size_bytes();
}

} // namespace stopline::replay
