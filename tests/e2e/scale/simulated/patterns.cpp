#include "tests/e2e/scale/simulated/patterns.h"

#include "tracelib/format/logs/access_log.h"
#include "tracelib/format/logs/check_log.h"
#include "tracelib/format/logs/values.h"

#include <array>
#include <map>
#include <numeric>

namespace stopline::simulated {

namespace {

using replay::test::kWorld;
using replay::test::Serial;
using trace::FunctionId;

constexpr std::uint64_t kMessageBytes = 8;

/// Every other round probes for any source. Only buffering keeps the sends from a deadlock.
void probes(const Participant& self) {
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        const std::int32_t source = round % 2 == 0 ? self.left() : kAnySource;
        self.calls.send(self.right());
        self.calls.probe(FunctionId::Iprobe, source, 0, {self.left(), 0}, true, std::uint64_t(round % 5));
        self.calls.recv(source, 0, {self.left(), 0});
    }
}

void polls(const Participant& self) {
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        const Serial receive = self.calls.irecv(self.left());
        self.calls.wait(FunctionId::Test, {receive}, {}, false, 3);
        const Serial send = self.calls.isend(self.right());
        self.calls.wait(FunctionId::Test, {receive}, {{receive}}, true, std::uint64_t(round % 7));
        self.calls.wait(FunctionId::Testall, {send}, {{send}});
    }
}

/// Rank 0 serves all others, in an order that changes with each round.
void wildcards(const Participant& self) {
    const std::int32_t workers = self.ranks - 1;
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        if (self.rank != 0) {
            self.calls.send(0);
            self.calls.recv(0, kAnyTag, {0, 1});
            continue;
        }
        for (std::int32_t i = 0; i < workers; ++i) {
            const std::int32_t worker = 1 + (i + round) % workers;
            self.calls.recv(kAnySource, 0, {worker, 0});
            self.calls.send(worker, 1);
        }
    }
}

void exchange(const Participant& self, std::int32_t tag, CommIndex comm) {
    const Serial receive = self.calls.irecv(self.left(), tag, comm);
    const Serial send = self.calls.isend(self.right(), tag, kMessageBytes, comm);
    self.calls.wait(FunctionId::Waitall, {receive, send}, {{receive}, {send}});
}

void tags(const Participant& self) {
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        exchange(self, round, kWorld);
    }
}

/// Each new communicator or window has all ranks.
CommIndex construct(const Participant& self, FunctionId function, trace::CommKind kind,
                    std::int32_t ordinal) {
    constexpr std::uint64_t kFirstId = 1000;
    trace::CommInfo info = worldOf(self.ranks);
    info.id = kFirstId + std::uint64_t(ordinal);
    info.kind = kind;
    info.parent = kWorld;
    info.ordinal = std::uint32_t(ordinal);
    return self.calls.construct(function, std::move(info));
}

/// A rank's trace has room for some thousands of communicators, so each one serves several rounds.
void communicators(const Participant& self) {
    constexpr std::int32_t kRoundsOfOne = 5;
    for (std::int32_t made = 0; made < self.rounds / kRoundsOfOne; ++made) {
        const CommIndex comm = construct(self, FunctionId::Comm_dup, trace::CommKind::Dup, made);
        for (std::int32_t round = 0; round < kRoundsOfOne; ++round) {
            exchange(self, 0, comm);
        }
        self.calls.collective(FunctionId::Barrier, kNoPeer, comm, 0);
        self.calls.collective(FunctionId::Comm_free, kNoPeer, comm, 0);
    }
}

/// All requests of the run are open at once, and the last one is awaited first.
void requests(const Participant& self) {
    Serial last = 0;
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        self.calls.irecv(self.left());
        last = self.calls.isend(self.right());
    }
    for (; last > 0; --last) {
        self.calls.wait(last);
    }
}

void collectives(const Participant& self) {
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        self.calls.collective(FunctionId::Allreduce);
        self.calls.collective(FunctionId::Reduce, round % self.ranks);
        self.calls.collective(FunctionId::Scan);
        self.calls.wait(self.calls.icollective(FunctionId::Iallreduce));
    }
}

/// Each round has an epoch of each kind.
void oneSided(const Participant& self) {
    const CommIndex window = construct(self, FunctionId::Win_create, trace::CommKind::Window, 0);
    const auto call = [&](FunctionId function, trace::EventDetails arguments = {}) {
        arguments.function = function;
        arguments.comm = window;
        self.calls.both(std::move(arguments));
    };
    const auto naming = [](std::int32_t peer) {
        trace::EventDetails arguments;
        arguments.peers = {peer};
        return arguments;
    };
    trace::EventDetails target;
    target.sendPeer = self.right();
    trace::EventDetails lock = target;
    lock.mode = trace::kLockExclusive;
    trace::EventDetails put = target;
    put.sendBytes = kMessageBytes;
    trace::EventDetails lastFence;
    lastFence.mode = trace::kNoSucceed;
    for (std::int32_t round = 0; round < self.rounds; ++round) {
        call(FunctionId::Win_fence);
        call(FunctionId::Put, put);
        call(FunctionId::Win_fence, lastFence);
        call(FunctionId::Win_post, naming(self.left()));
        call(FunctionId::Win_start, naming(self.right()));
        call(FunctionId::Put, put);
        call(FunctionId::Win_complete);
        call(FunctionId::Win_wait);
        call(FunctionId::Win_lock, lock);
        call(FunctionId::Put, put);
        call(FunctionId::Win_unlock, target);
    }
    call(FunctionId::Win_free);
}

/// Each kind of epoch writes its own part of the window. `puts` counts the earlier ones.
std::optional<trace::AccessRecord> accessOf(const replay::test::TraceEvent& begin, std::int64_t& puts) {
    using Kind = trace::AccessRecord::Kind;
    constexpr std::int64_t kWindowAddress = 0x10000;
    constexpr std::int64_t kEpochKinds = 3;
    trace::AccessRecord record;
    record.bytes = kMessageBytes;
    record.begin = std::uint64_t(begin.time);
    record.end = record.begin + 1;
    switch (begin.details.function) {
    case FunctionId::Win_create:
        record.address = kWindowAddress;
        record.bytes *= kEpochKinds;
        record.host = 1;
        return record;
    case FunctionId::Put:
        record.kind = Kind::Transfer;
        record.writes = true;
        record.address = puts++ % kEpochKinds * record.bytes;
        record.add({0, kMessageBytes, 1, 0});
        return record;
    case FunctionId::Win_lock:
    case FunctionId::Win_unlock:
        record.kind = Kind::Sync;
        return record;
    default:
        return std::nullopt;
    }
}

} // namespace

std::string windowChecksOf(const replay::test::RankTrace& rank) {
    constexpr std::size_t kRoom = 1024;
    std::string log;
    trace::ValueWriter writer;
    std::int64_t puts = 0;
    std::array<std::byte, kRoom> access{};
    std::array<std::byte, kRoom> check{};
    std::array<std::byte, kRoom> item{};
    for (std::size_t event = 0; event < rank.events.size(); event += 2) {
        const std::optional<trace::AccessRecord> record = accessOf(rank.events[event], puts);
        if (!record) {
            continue;
        }
        trace::CheckRecord envelope;
        envelope.kind = trace::CheckRecord::Kind::Access;
        envelope.call = {.event = event, .site = 1};
        envelope.text = {reinterpret_cast<const char*>(access.data()), encodeAccessRecord(*record, access)};
        const auto size = std::int64_t(encodeCheckRecord(envelope, check));
        log.append(reinterpret_cast<const char*>(item.data()),
                   writer.put(item.data(), trace::ValueKind::Check, event, size, check.data()));
    }
    return log;
}

Pattern patternNamed(std::string_view name) {
    const std::map<std::string_view, Pattern> patterns{{"probes", probes},
                                                       {"polls", polls},
                                                       {"wildcards", wildcards},
                                                       {"tags", tags},
                                                       {"communicators", communicators},
                                                       {"requests", requests},
                                                       {"collectives", collectives},
                                                       {"one-sided", oneSided}};
    const auto found = patterns.find(name);
    return found != patterns.end() ? found->second : nullptr;
}

trace::CommInfo worldOf(std::int32_t ranks) {
    trace::CommInfo world;
    world.id = 1;
    world.members.resize(std::size_t(ranks));
    std::iota(world.members.begin(), world.members.end(), 0);
    return world;
}

} // namespace stopline::simulated
