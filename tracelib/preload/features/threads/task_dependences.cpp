#include "tracelib/preload/features/threads/task_dependences.h"

#include "tracelib/preload/features/threads/task_memory.h"

#include <algorithm>
#include <new>

namespace stopline::preload {

TaskAccess*& TaskDependences::lastOf(const Task& task, std::uintptr_t address) {
    if (m_buckets == nullptr) {
        m_buckets =
            new (TaskMemory::ofThread().take(sizeof(void*) << kBucketBits)) TaskAccess*[1U << kBucketBits]();
    }
    const std::uint64_t hash =
        (address + 31 * reinterpret_cast<std::uintptr_t>(task.parent)) * 0x9e3779b97f4a7c15ULL;
    TaskAccess** link = &m_buckets[hash >> (64 - kBucketBits)];
    while (*link != nullptr && ((*link)->address != address || (*link)->task->parent != task.parent)) {
        link = &(*link)->nextInBucket;
    }
    return *link;
}

void TaskDependences::append(Task& task, TaskAccess& access) {
    TaskAccess*& last = lastOf(task, access.address);
    if (last != nullptr && last->task == &task) {
        return;
    }
    access.task = &task;
    access.isGranted = last == nullptr || (last->isGranted && !last->writes && !access.writes);
    task.blockers += access.isGranted ? 0 : 1;
    if (last != nullptr) {
        last->later = &access;
        access.earlier = last;
        access.nextInBucket = last->nextInBucket;
    }
    last = &access;
}

void TaskDependences::add(Task& task) {
    for (const bool writes : {true, false}) { // only the first access to an address counts
        for (TaskAccess& access : task.accesses) {
            if (access.writes == writes) {
                append(task, access);
            }
        }
    }
}

void TaskDependences::unlink(const TaskAccess& access) {
    if (access.earlier != nullptr) {
        access.earlier->later = access.later;
        access.earlier->nextInBucket = access.nextInBucket;
    }
    if (access.later != nullptr) {
        access.later->earlier = access.earlier;
    } else {
        lastOf(*access.task, access.address) =
            access.earlier != nullptr ? access.earlier : access.nextInBucket;
    }
}

void TaskDependences::remove(Task& task, Call<Task&> onReady) {
    for (const TaskAccess& access : task.accesses) {
        if (access.task == nullptr) {
            continue;
        }
        unlink(access);
        TaskAccess* const first = access.earlier == nullptr ? access.later : nullptr;
        for (TaskAccess* next = first;
             next != nullptr && !next->isGranted && (next == first || !(first->writes || next->writes));
             next = next->later) {
            next->isGranted = true;
            if (--next->task->blockers == 0) {
                onReady(*next->task);
            }
        }
    }
}

bool TaskDependences::conflict(const Task& earlier, const Task& later) {
    return std::ranges::find_first_of(earlier.accesses, later.accesses,
                                      [](const TaskAccess& one, const TaskAccess& other) {
                                          return one.address == other.address && (one.writes || other.writes);
                                      }) != earlier.accesses.end();
}

} // namespace stopline::preload
