#include "replay/seeker/questions/debug_build/build_run.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"
#include "replay/seeker/questions/debug_build/deviation_meter.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <utility>

namespace stopline::debug_build {

using seek::Mark;
using seek::Probe;
using seek::Trap;
using seek::Trigger;

namespace {

/// 0 if the thread is about to exit.
int fatalSignalOf(Probe& probe) {
    siginfo_t info{};
    seek::require(process::TracedThread(probe.tracee().followed()).readSignalInfo(info));
    if (info.si_signo == SIGTRAP) {
        return 0;
    }
    return info.si_signo == SIGSYS ? SIGABRT : info.si_signo;
}

std::shared_ptr<trace::SendSamples> mapSamples(int descriptor) {
    const std::string path = process::descriptorLink(::getppid(), descriptor);
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    void* memory = ::mmap(nullptr, sizeof(trace::SendSamples), PROT_READ, MAP_SHARED, file.get(), 0);
    if (memory == MAP_FAILED) {
        throw seek::SearchError("has no memory for comparing its messages");
    }
    return {static_cast<trace::SendSamples*>(memory), [](auto* block) { ::munmap(block, sizeof *block); }};
}

} // namespace

seek::Answer BuildRun::replay(const Request& request) {
    return answer("in the debug build", [&] {
        advance(request.lastEvent, int(m_inquiry.context.samples));
        return seek::boxResult<Request>(m_run);
    });
}

seek::Answer BuildRun::compareBuilds() {
    return answer("comparing the two builds",
                  [&] { return seek::boxResult<CompareRequest>(compare(int(m_inquiry.context.samples))); });
}

seek::Answer BuildRun::answer(const char* activity, const std::function<wire::Box()>& work) {
    seek::Answer result;
    const std::function<void()> tick = m_inquiry.tick;
    m_inquiry.doubts.clear();
    try {
        m_replays.refresh();
        m_inquiry.activity = activity;
        result.result = work();
    } catch (const seek::SearchError& error) {
        result.error = error.what();
    } catch (const std::exception& error) {
        result.error = std::string("cannot be replayed: ") + error.what();
    }
    m_inquiry.tick = tick;
    m_inquiry.activity.clear();
    m_inquiry.doubts.erase(seek::Doubt::Kind::Threads);
    result.doubts = m_inquiry.doubts;
    return result;
}

void BuildRun::describeCode(int pid) {
    for (const process::Mapping& code : process::mapsOf(pid)) {
        if (!code.isCode() || std::ranges::count(m_run.modules, code.begin, &Module::begin) != 0) {
            continue;
        }
        const debuginfo::ElfFile file(code.path);
        m_run.modules.push_back({code.begin, code.end, code.offset, code.path, debuginfo::buildOf(file)});
        m_checks.add(code.path, file);
        if (m_reportHook == 0 && file.exports("__ubsan_on_report")) {
            const auto functions = file.functions();
            const auto hook =
                std::ranges::find(functions, "__ubsan_on_report", &debuginfo::FunctionSymbol::name);
            const std::optional<std::uint64_t> middle =
                file.addressOf(code.offset + (code.end - code.begin) / 2);
            if (hook != functions.end() && middle) {
                m_reportHook = hook->begin + (code.begin + code.end) / 2 - *middle;
            }
        }
    }
    m_run.tools = m_checks.tools();
    m_run.missingFlags = m_checks.missingFlags();
}

void BuildRun::advance(std::uint64_t lastEvent, int samples) {
    using Clock = std::chrono::steady_clock;
    if (m_run.failure() != nullptr || !m_run.obstacle.empty() ||
        (lastEvent != 0 && lastEvent <= m_run.lastEvent)) {
        return;
    }
    Probe probe(m_inquiry, *m_replays.rootOf(m_calls).slot);
    const int pid = probe.tracee().pid();
    describeCode(pid);
    m_output = {};
    m_reports.clear();
    m_inquiry.tick = [this, pid, tick = m_inquiry.tick, due = Clock::now()]() mutable {
        if (Clock::now() > due) { // a flood of warnings must not fill the memory
            readOutput(pid);
            due = Clock::now() + std::chrono::milliseconds(100);
        }
        tick();
    };
    probe.replay().lastEvent = lastEvent;
    probe.replay().sendsDescriptor = samples;
    follow(probe);
    describeCode(pid);
    for (Report& report : m_reports) {
        if (std::ranges::count(m_run.reports, report.stack, &Report::stack) == 0) {
            m_run.reports.push_back(std::move(report));
        }
    }
    m_run.lastEvent = probe.event();
    m_calls = probe.replay().calls.load();
}

void BuildRun::follow(Probe& probe) {
    const Trigger hook = Trigger::code(m_reportHook);
    seek::Resumption how{.othersCode = m_reportHook, .awaitsEnd = true};
    how.hardware.assign(m_reportHook != 0 ? 1 : 0, hook);
    std::map<std::pair<std::uint64_t, seek::Address>, std::uint64_t> visits; // by segment and thread
    while (true) {
        const Trap trap = probe.run(how);
        readOutput(probe.tracee().pid());
        const bool inWorker = trap.kind == Trap::Kind::OtherThread;
        if (trap.kind != Trap::Kind::Arrival && !inWorker) {
            return noteEnd(probe, trap);
        }
        const std::uint64_t segment = probe.replay().calls.load();
        const Mark start = inWorker ? seek::inThread(segment, trap.thread) : Mark{segment};
        m_reports.push_back(reportAt(probe, inWorker ? probe.tracee().otherRegisters() : probe.registers(),
                                     start.then(hook, ++visits[{segment, trap.thread}])));
        m_reports.back().tool = agent::kUndefinedSanitizer;
    }
}

Report BuildRun::reportAt(Probe& probe, const seek::Registers& registers, const Mark& moment) {
    Report report{.spot = {moment, probe.event(), registers.pc()}};
    m_image.map(probe.tracee().pid());
    for (const seek::StackFrame& frame : m_image.unwind(probe.tracee(), registers)) {
        report.stack.push_back(frame.code + 1);
    }
    return report;
}

void BuildRun::readOutput(int pid) {
    const std::string text = m_output.take(pid);
    if (!m_reports.empty() && m_reports.back().text.empty()) {
        const auto messages = agent::parseCheckMessages(text);
        const auto own = std::ranges::find(messages, agent::kUndefinedSanitizer, &agent::CheckMessage::tool);
        m_reports.back().text = own != messages.end() ? own->text : "";
    }
}

void BuildRun::noteEnd(Probe& probe, const Trap& trap) {
    const trace::ReplayControl& replay = probe.replay();
    const int signal = trap.kind == Trap::Kind::Failure ? fatalSignalOf(probe) : 0;
    if (signal != 0) {
        Report& report =
            m_reports.emplace_back(reportAt(probe, probe.registers(), Mark::endOf(replay.calls)));
        const auto message = m_output.lastWords();
        report.signal = signal;
        report.tool = message ? message->tool : "";
        if (message) {
            report.text = message->text;
        } else if (signal == SIGABRT) {
            report.text = m_output.lastLine();
        } else {
            report.text = "";
        }
    } else if (replay.ended.load() > trace::PastEnd::Present) {
        m_run.obstacle.assign(replay.reason, ::strnlen(replay.reason, sizeof replay.reason));
    } else if (replay.ended.load() == trace::PastEnd::None && replay.calls.load() < replay.end.calls) {
        const std::string line = m_output.lastLine();
        m_run.obstacle = "ends early, after event " + std::to_string(probe.event()) +
                         (line.empty() ? "" : " (" + line + ")");
    }
}

/// Replays the job's program through the samples that lack its data.
Deviation BuildRun::compare(int samples) {
    const auto block = mapSamples(samples);
    std::map<const seek::Root*, std::uint64_t> lastEvents;
    for (std::uint64_t at = 0; const trace::SendSample* sample = block->at(at); at += sample->size()) {
        if (sample->hasOriginal == 0 && sample->call > m_replays.roots().front().firstSegment) {
            lastEvents[&m_replays.rootOf(sample->call - 1)] = sample->event;
        }
    }
    for (const auto& [root, event] : lastEvents) {
        Probe probe(m_inquiry, *root->slot);
        probe.replay().lastEvent = event;
        probe.replay().sendsDescriptor = samples;
        probe.run({.awaitsEnd = true});
    }
    DeviationMeter meter;
    for (std::uint64_t at = 0; trace::SendSample* sample = block->at(at); at += sample->size()) {
        if (sample->hasOriginal != 0) {
            meter.add(*sample, sample->original(), sample->other());
        }
    }
    Deviation deviation = meter.result();
    deviation.messages = block->messages;
    deviation.differing = block->differing;
    return deviation;
}

} // namespace stopline::debug_build
