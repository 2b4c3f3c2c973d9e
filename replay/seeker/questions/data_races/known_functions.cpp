#include "replay/seeker/questions/data_races/known_functions.h"

#include <fnmatch.h>
#include <sstream>
#include <string>

namespace stopline::races {

namespace {

enum GlobalObject : std::uint8_t { kCritical = 1, kAtomic, kDescriptors };

/// Shell patterns. The first match counts.
std::vector<std::pair<std::string, KnownFunction>> functionPatterns() {
    using enum Meaning;
    constexpr std::pair<const char*, KnownFunction> kGroups[] = {
        {"omp_get_thread_num omp_get_thread_num_ omp_get_ancestor_thread_num* pthread_self "
         "pthread_getspecific "
         "gettid sched_getcpu __tls_get_addr __errno_location __kmpc_threadprivate* "
         "GOMP_task_reduction_remap "
         "__kmpc_task_reduction_get_th_data",
         {Binds}},
        {"GOMP_parallel*_start GOMP_target GOMP_target_ext __tgt_target* __kmpc_omp_target_task_alloc "
         "swapcontext",
         {Unsupported}},
        {"_gfortran_transfer_integer_write _gfortran_transfer_real_write _gfortran_transfer_logical_write",
         {Read, 3, 2}},
        {"malloc valloc _Zn[wa]m _Zn[wa]mSt11align_val_t* _Zn[wa]mRKSt9nothrow_t omp_alloc kmp_malloc",
         {Allocate, 1}},
        {"realloc memalign aligned_alloc mmap mmap64 omp_aligned_alloc omp_realloc GOMP_alloc __kmpc_alloc",
         {Allocate, 2}},
        {"__kmpc_aligned_alloc", {Allocate, 3}},
        {"calloc omp_calloc", {Allocate, 1, 2}},
        {"free munmap _Zd[la]Pv* omp_free GOMP_free __kmpc_free kmp_free", {Free}},
        {"MPI_Wti* MPI_Comm_rank MPI_Comm_size MPI_*_[cf]2[cf] MPI_Get_count MPI_Type_*", {MpiQuery}},
        {"MPI_[A-Z][a-z]*", {MpiCall}},
        {"pthread_once", {Once, 1}},
        {"__cxa_guard_acquire", {BeginStatic}},
        {"__cxa_guard_release __cxa_guard_abort", {EndStatic}},

        {"pthread_mutex_unlock pthread_spin_unlock sem_post funlockfile omp_unset_*lock* "
         "GOMP_critical_name_end",
         {Unlock, 1}},
        {"pthread_mutex_lock pthread_spin_lock flockfile omp_set_*lock* GOMP_critical_name_start", {Lock, 1}},
        {"pthread_mutex_*lock pthread_spin_trylock sem_wait sem_trywait sem_timedwait sem_clockwait",
         {LockIfZero, 1}},
        {"omp_test_*lock*", {LockIfTrue, 1}},
        {"pthread_rwlock_*rdlock", {ReadLock, 1}},
        {"pthread_rwlock_*wrlock", {WriteLock, 1}},
        {"pthread_rwlock_unlock", {UnlockEither, 1}},
        {"pthread_cond_*wait", {Wait, 2}},
        {"pthread_barrier_wait", {ThreadBarrier, 1}},
        {"pthread_create", {CreateThread, 3}},
        {"pthread_join pthread_*join_np thrd_join", {JoinThread, 1}},
        {"GOMP_critical_start", {Lock, 0, kCritical}},
        {"GOMP_critical_end", {Unlock, 0, kCritical}},
        {"GOMP_atomic_start __kmpc_atomic_start", {Lock, 0, kAtomic}},
        {"GOMP_atomic_end __kmpc_atomic_end", {Unlock, 0, kAtomic}},
        {"__kmpc_critical __kmpc_critical_with_hint", {Lock, 3}},
        {"__kmpc_end_critical", {Unlock, 3}},
        {"read recv recvmsg poll select epoll_wait eventfd_read", {Lock, 0, kDescriptors}},
        {"write send sendmsg eventfd_write", {Unlock, 0, kDescriptors}},

        {"GOMP_parallel GOMP_parallel_loop_* GOMP_parallel_sections GOMP_parallel_reductions", {Region, 1}},
        {"__kmpc_fork_call __kmpc_fork_call_if __kmpc_fork_teams", {Region, 3}},
        {"__kmpc_serialized_parallel", {BeginSerialRegion}},
        {"__kmpc_end_serialized_parallel", {EndSerialRegion}},
        {"GOMP_loop_end_nowait GOMP_sections_end_nowait __kmpc_end_single", {EndShares}},
        {"GOMP_barrier* GOMP_loop_end* GOMP_sections_end* GOMP_single_copy_end __kmpc_barrier "
         "__kmpc_cancel_barrier "
         "__kmpc_copyprivate GOMP_workshare_task_reduction_unregister",
         {Barrier}},
        {"GOMP_single_copy_start", {CopyStart}},
        {"__kmpc_reduce", {Reduce, 1}},
        {"__kmpc_reduce_nowait", {Reduce}},
        {"__kmpc_end_reduce", {EndReduce, 1}},
        {"__kmpc_end_reduce_nowait", {EndReduce}},
        {"GOMP_ordered_start GOMP_doacross*_wait __kmpc_ordered __kmpc_doacross_wait", {BeginOrdered}},
        {"GOMP_ordered_end GOMP_doacross*_post __kmpc_end_ordered __kmpc_doacross_post", {EndOrdered}},
        {"GOMP_sections*_start GOMP_sections_next", {NextSection, 4}},
        {"__kmpc_dispatch_next_* __kmpc_single", {NextShare, 4}},
        {"GOMP_loop_*dynamic_* GOMP_loop_*guided_* GOMP_single_start", {NextShare, 1}},
        {"GOMP_loop_*", {EndShares}},

        {"GOMP_task", {GnuTask, 1, 8}},
        {"GOMP_taskloop GOMP_taskloop_ull", {GnuTaskLoop, 1}},
        {"GOMP_taskwait_depend*", {GnuAwaitDependences, 0, 1}},
        {"__kmpc_omp_task_alloc", {AllocateTask, 6}},
        {"__kmpc_omp_task", {StartTask}},
        {"__kmpc_omp_task_with_deps", {StartTask, 1, 3}},
        {"__kmpc_taskloop __kmpc_taskloop_5", {TaskLoop}},
        {"__kmpc_omp_wait_deps __kmpc_omp_taskwait_deps_51", {AwaitDependences, 0, 4}},
        {"__kmpc_omp_task_begin_if0", {BeginUndeferred}},
        {"__kmpc_omp_task_complete_if0", {EndUndeferred}},
        {"GOMP_taskwait __kmpc_omp_taskwait", {AwaitChildren}},
        {"GOMP_taskgroup_start __kmpc_taskgroup __kmpc_task*_modifier_init", {BeginGroup}},
        {"GOMP_taskgroup_end __kmpc_end_taskgroup __kmpc_task_reduction_modifier_fini", {EndGroup}},
        {"omp_fulfill_event*", {FulfilEvent}},
        {"__kmpc_omp_taskyield GOMP_taskyield __kmpc_task*_init", {None}},
    };
    std::vector<std::pair<std::string, KnownFunction>> all;
    for (const auto& [patterns, function] : kGroups) {
        std::istringstream words(patterns);
        for (std::string word; words >> word;) {
            all.emplace_back(word, function);
        }
    }
    return all;
}

} // namespace

translation::CallOptions KnownFunction::options() const {
    using enum Meaning;
    using Options = translation::CallOptions;
    if ((meaning >= Copy && meaning <= Read) || meaning == Free || meaning == Unsupported) {
        return {Options::Always};
    }
    if (meaning == Once) {
        return {Options::Awaited};
    }
    const bool hasCallback = meaning == CreateThread || meaning == Region || meaning == GnuTask ||
                             meaning == GnuTaskLoop || meaning == AllocateTask;
    const bool isCounted = isOpenMp() || meaning == CreateThread || meaning == ThreadBarrier;
    return {std::uint8_t(Options::Awaited | Options::Opaque | (managesMemory() ? Options::Always : 0) |
                         (isCounted ? Options::Counted : 0)),
            std::uint8_t(hasCallback ? a : 0), std::uint8_t(isOpenMp() ? b : 0)};
}

std::optional<KnownFunction> knownFunction(std::string_view symbol) {
    static const auto patterns = functionPatterns();
    const std::string name(symbol.substr(0, symbol.find('@')).substr(symbol.starts_with("PMPI_") ? 1 : 0));
    if (name.find('.') != std::string::npos) { // a part that the compiler has split off
        return std::nullopt;
    }
    for (const auto& [pattern, function] : patterns) {
        if (name.compare(0, 3, pattern, 0, 3) == 0 && ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0) {
            return function;
        }
    }
    return std::nullopt;
}

} // namespace stopline::races
