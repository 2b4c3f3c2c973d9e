#include "replay/seeker/questions/data_races/task_order.h"

#include "gdbmi/base/diagnostics/assertion.h"

namespace stopline::races {

namespace {

constexpr std::uint64_t kFinalTask = 2; ///< in the flags of both runtimes

/// The pointers to its shared variables follow the task, after a label if the replay observes the runtime.
std::uint64_t bytesOfAllocatedTask(const CallRecord& allocation) {
    constexpr std::uint64_t kMostBetween = 56;
    return allocation.words[4] + kMostBetween + allocation.words[5];
}

SharedClock childrenOf(Task& task) {
    return task.children ? task.children : task.children = std::make_shared<VectorClock>();
}

} // namespace

void TaskOrder::createThread(const Thread& thread, const CallRecord& call, bool isChecked) {
    m_work[call.value] = {Work::Kind::Thread, std::make_shared<Task>(), thread.strand().clock, nullptr,
                          isChecked};
    m_parallel += isChecked ? 1 : 0;
    m_hasBeenParallel = m_hasBeenParallel || isChecked;
}

TaskOrder::Work TaskOrder::taskOf(const Thread& thread, bool isFinal, bool mayDefer) {
    Task& parent = thread.task();
    auto task = std::make_shared<Task>(Task{parent.team, parent.barriers, true, isFinal || parent.isFinal});
    task->edges.completed = {childrenOf(parent)};
    if (!parent.groups.empty()) {
        task->groups = {parent.groups.back()};
    }
    return {Work::Kind::Task, std::move(task), thread.strand().clock,
            mayDefer && !parent.isFinal && parent.team ? nullptr : &thread.strand(),
            thread.activations.back().isChecked};
}

void TaskOrder::addLoop(const Thread& thread, OpenCall& call, std::uint64_t handle, Work work,
                        bool hasGroup) {
    work.kind = Work::Kind::Loop;
    if (hasGroup) {
        call.awaited = work.task->groups = {std::make_shared<VectorClock>()};
    }
    if (const std::shared_ptr<Team>& team = thread.task().team) {
        team->handles.push_back(handle);
    }
    m_work[handle] = std::move(work);
}

void TaskOrder::onGnuTask(Thread& thread, OpenCall& call) {
    constexpr std::uint64_t kHasDependences = 1 << 3;
    constexpr std::uint64_t kLoopMayDefer = 1 << 10;
    constexpr std::uint64_t kLoopWithoutGroup = 1 << 11;
    const auto& words = call.record.words;
    const bool isLoop = call.function.meaning == Meaning::GnuTaskLoop;
    const std::uint64_t flags = words[isLoop ? 6 : 7];
    Work work = taskOf(thread, (flags & kFinalTask) != 0,
                       isLoop ? (flags & kLoopMayDefer) != 0 : std::uint8_t(words[6]) != 0);
    work.dataArgument = 1;
    work.dataBytes = words[4];
    if (isLoop) {
        return addLoop(thread, call, call.record.value, std::move(work), (flags & kLoopWithoutGroup) == 0);
    }
    if ((flags & kHasDependences) != 0) {
        thread.task().dependences.addTask(gnuDependences(m_memory, words[8]), work.task->edges);
    }
    m_work[call.record.value] = std::move(work);
}

void TaskOrder::onLlvmTask(Thread& thread, OpenCall& call) {
    const auto& words = call.record.words;
    const Meaning meaning = call.function.meaning;
    const Address data = words[3];
    const auto allocated = m_allocatedTasks.extract(data);
    if (!allocated) { // an untied task starts itself again
        const Activation& own = thread.activations.back();
        m_nextParts[data] = {Work::Kind::Task,  own.task,
                             own.strand->clock, own.ownsStrand ? nullptr : own.strand.get(),
                             own.isChecked,     2};
        return;
    }
    const CallRecord& allocation = allocated.mapped();
    Work work =
        taskOf(thread, (allocation.words[3] & kFinalTask) != 0,
               meaning == Meaning::TaskLoop ? std::uint32_t(words[4]) != 0 : meaning == Meaning::StartTask);
    work.dataArgument = 2;
    work.dataBytes = bytesOfAllocatedTask(allocation);
    if (meaning == Meaning::TaskLoop) {
        return addLoop(thread, call, allocation.value, std::move(work), std::uint32_t(words[8]) == 0);
    }
    if (meaning == Meaning::BeginUndeferred) { // the program calls its function
        return begin(thread, work, call.record.stackPointer, data);
    }
    if (call.function.a != 0) {
        thread.task().dependences.addTask(llvmDependences(m_memory, &words[4]), work.task->edges);
    }
    m_work[allocation.value] = std::move(work);
}

void TaskOrder::onCall(Thread& thread, OpenCall& call) {
    Task& task = thread.task();
    const CallRecord& record = call.record;
    const bool isChecked = thread.activations.back().isChecked;
    switch (call.function.meaning) {
    case Meaning::Region:
        call.team =
            std::make_shared<Team>(Team{.code = record.words[call.function.a], .handles = {record.value}});
        m_work[record.value] = {Work::Kind::Region, std::make_shared<Task>(Task{call.team}),
                                thread.strand().clock, &thread.strand(), isChecked};
        ++m_parallel;
        return;
    case Meaning::BeginSerialRegion:
        return begin(thread, {Work::Kind::Task, std::make_shared<Task>(), {}, &thread.strand(), isChecked},
                     record.stackPointer, 0);
    case Meaning::EndSerialRegion:
    case Meaning::EndUndeferred:
        return thread.activations.size() > 1 ? end(thread) : void();
    case Meaning::GnuTask:
    case Meaning::GnuTaskLoop:
        return onGnuTask(thread, call);
    case Meaning::StartTask:
    case Meaning::TaskLoop:
    case Meaning::BeginUndeferred:
        return onLlvmTask(thread, call);
    case Meaning::GnuAwaitDependences:
        call.awaited = task.dependences.awaitedBy(gnuDependences(m_memory, record.words[1]));
        break;
    case Meaning::AwaitDependences:
        call.awaited = task.dependences.awaitedBy(llvmDependences(m_memory, &record.words[3]));
        break;
    case Meaning::AwaitChildren:
        call.awaited = {childrenOf(task)};
        task.dependences = {};
        break;
    case Meaning::BeginGroup:
        return task.groups.push_back(std::make_shared<VectorClock>());
    case Meaning::EndGroup:
        if (!task.groups.empty()) {
            call.awaited = {task.groups.back()};
            task.groups.pop_back();
        }
        break;
    case Meaning::Barrier:
        break;
    case Meaning::FulfilEvent:
        return Strands::release(thread.strand(), *m_events);
    default:
        return;
    }
    call.awaited.push_back(m_events);
}

void TaskOrder::onReturn(Thread& thread, OpenCall& call, std::uint64_t result) {
    if (call.function.meaning == Meaning::Region) {
        m_strands.acquire(thread.strand(), call.team->end);
        call.awaited = {m_events};
        for (const std::uint64_t handle : call.team->handles) {
            m_work.erase(handle);
        }
        --m_parallel;
    } else if (call.function.meaning == Meaning::AllocateTask) {
        m_allocatedTasks[result] = call.record;
        m_history.clear(result, result + bytesOfAllocatedTask(call.record));
    } else if (call.function.meaning == Meaning::JoinThread && std::uint32_t(result) == 0) {
        if (const auto joined = m_joinable.extract(call.record.words[1])) {
            m_strands.acquire(thread.strand(), joined.mapped()->clock);
            --m_parallel;
        }
    }
}

void TaskOrder::onCallback(Thread& thread, const CallRecord& call) {
    const auto found = m_work.find(call.value);
    if (found == m_work.end() || found->second.dataArgument == 2) {
        if (const auto part = m_nextParts.extract(call.words[2])) {
            return begin(thread, part.mapped(), call.stackPointer, 0);
        }
    }
    if (found == m_work.end()) {
        return begin(thread, {.task = std::make_shared<Task>(), .isChecked = false}, call.stackPointer, 0);
    }
    const Work& work = found->second;
    if (work.kind == Work::Kind::Thread) { // an earlier thread may have had its stack and its storage
        m_history.clear(thread.stackBegin, call.threadPointer);
    }
    begin(thread, work, call.stackPointer, work.dataArgument != 0 ? call.words[work.dataArgument] : 0);
    if (work.kind == Work::Kind::Thread && work.isChecked) {
        m_joinable[call.threadPointer] = thread.activations.back().strand;
    }
    if (work.kind == Work::Kind::Region) {
        m_hasBeenParallel = ++*work.task->team->size > 1 || m_hasBeenParallel;
    } else if (work.kind != Work::Kind::Loop) {
        m_work.erase(found);
    }
}

void TaskOrder::begin(Thread& thread, const Work& work, Address stackTop, Address data) {
    VectorClock known = work.known;
    for (const SharedClock& clock : work.task->edges.awaited) {
        known.join(*clock);
        known.join(*m_events);
    }
    const Activation& outer = thread.activations.back();
    Activation activation{work.kind == Work::Kind::Task ? work.task : std::make_shared<Task>(*work.task),
                          outer.strand,
                          work.waiter != outer.strand.get() || work.kind == Work::Kind::Region,
                          work.isChecked,
                          stackTop,
                          data,
                          work.dataBytes};
    if (activation.ownsStrand) {
        activation.strand = m_strands.begin(std::move(known));
        // Its creator's variables can lead to the memory of this thread.
        activation.strand->isBound =
            work.waiter == outer.strand.get() && outer.task->team && outer.strand->isBound;
        clearStack(thread, stackTop);
    } else {
        m_strands.acquire(*activation.strand, known);
    }
    m_history.clear(data, data + work.dataBytes);
    thread.activations.push_back(std::move(activation));
}

void TaskOrder::end(Thread& thread) {
    STOPLINE_ASSERT(thread.activations.size() > 1, "a thread keeps its first activation");
    const Activation activation = std::move(thread.activations.back());
    thread.activations.pop_back();
    const Task& task = *activation.task;
    const Strand& strand = *activation.strand;
    for (const auto* clocks : {&task.edges.completed, &task.groups}) {
        for (const SharedClock& clock : *clocks) {
            Strands::release(strand, *clock);
        }
    }
    if (task.team) {
        Strands::release(strand, task.team->barriers[task.barriers % 2]);
        Strands::release(strand, task.team->end);
    }
    m_history.clear(activation.data, activation.data + activation.dataBytes);
    if (activation.ownsStrand) {
        m_strands.end(strand);
        clearStack(thread, activation.stackTop);
    }
}

/// Unordered strands use the same part of the stack in turn.
void TaskOrder::clearStack(Thread& thread, Address top) {
    m_history.clear(thread.stackUsed, top);
    thread.stackUsed = top;
}

} // namespace stopline::races
