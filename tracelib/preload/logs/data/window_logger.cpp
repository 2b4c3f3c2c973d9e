#include "tracelib/preload/logs/data/window_logger.h"

#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/window_writes.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/process/readable_memory.h"

#include <utility>

namespace stopline::preload {

using trace::DataLimit;
using trace::WindowFlavor;
using trace::WindowRegion;
using Occasion = WriteBoard::Occasion;
using Urgency = WindowScanner::Urgency;

namespace {

bool createsWindow(WindowAction action) {
    return action >= WindowAction::Create && action <= WindowAction::CreateDynamic;
}

bool isFailedPoll(const LoggedCall& call) {
    return call.events == Events::Poll && rank.header->pollOpen.load(std::memory_order_relaxed) != 0;
}

/// A call that only starts an operation tells the rank nothing about its peers.
bool onlyStarts(const CallSpec& spec) {
    return spec.timing != Timing::Now && spec.action != Action::Complete;
}

/// Such a call tells the peers nothing about this rank.
bool onlyReceives(const LoggedCall& call) {
    return call.spec->action == Action::Complete ||
           (call.spec->action == Action::Message && !call.has(Role::SendBuffer));
}

/// After a fence with MPI_MODE_NOPRECEDE, a peer can announce a write before this rank has begun the epoch.
bool endsExposure(const LoggedCall& call) {
    if (call.spec->window == WindowAction::Fence) {
        return (call.words[0] & MPI_MODE_NOPRECEDE) == 0;
    }
    return call.spec->window == WindowAction::Wait && call.events == Events::Call;
}

Urgency urgencyOf(const LoggedCall& call) {
    const Action action = call.spec->action;
    const bool onlySynchronises = (action == Action::None || action == Action::UseFileName) &&
                                  call.spec->events == Events::Call &&
                                  (!call.has(Role::Target) || call.spec->window == WindowAction::Lock);
    return onlySynchronises ? Urgency::Barrier : Urgency::Message;
}

/// Calls `complete` with the board's number for the target of a flush, an unlock or the end of an epoch.
void reportCompletion(const LoggedCall& call, WriteBoard& board, void (WriteBoard::*complete)(int)) {
    if (board.complete() && call.get(Role::Target) >= 0) {
        (board.*complete)(call.has(Role::Target) ? call.get<int>(Role::Target) : WriteBoard::kAll);
    }
}

} // namespace

bool readsWindowProperty(const LoggedCall& call) {
    const Word keys[] = {MPI_WIN_BASE, MPI_WIN_SIZE, MPI_WIN_DISP_UNIT, MPI_WIN_CREATE_FLAVOR, MPI_WIN_MODEL};
    return call.spec->window == WindowAction::GetAttribute && std::ranges::count(keys, call.words[1]) != 0;
}

void WindowLogger::open(trace::DataControl& control, EffectList& record, StreamWriter& contents) {
    m_control = &control;
    m_output.open(record, contents);
}

WindowLogger::Window* WindowLogger::windowOf(const LoggedCall& call) {
    if (call.get(Role::Window) == 0 || createsWindow(call.spec->window)) {
        return nullptr;
    }
    const auto all = windows();
    const auto found = call.spec->window == WindowAction::Free
                           ? std::ranges::find(all, call.get(Role::Window), &Window::freedThrough)
                           : std::ranges::find(all, keyOf(call.get<MPI_Win>(Role::Window)), &Window::handle);
    return found != all.end() ? &*found : nullptr;
}

HandleKey WindowLogger::completedWindow(const LoggedCall& call) {
    const Window* window = call.spec->window >= WindowAction::FlushLocal ? windowOf(call) : nullptr;
    return window != nullptr ? window->handle : 0;
}

bool WindowLogger::endsDirectSharing(const LoggedCall& call) {
    const Window* window = call.spec->window == WindowAction::Free ? windowOf(call) : nullptr;
    return window != nullptr && window->pattern.flavor == WindowFlavor::Shared && window->members > 1 &&
           !window->hadEpoch;
}

void WindowLogger::before(const LoggedCall& call) {
    const CallSpec& spec = *call.spec;
    if (spec.events == Events::None) {
        return;
    }
    followPolling(call);
    if (spec.action != Action::Access && !onlyReceives(call)) {
        // A loop that polls window memory races on purpose.
        if (spec.events == Events::Poll) {
            m_scanner.mark();
        } else {
            scan(urgencyOf(call), m_pollKey != call.key());
        }
    }
    if (const Window* window = endsExposure(call) ? windowOf(call) : nullptr;
        window != nullptr && window->board.complete()) {
        markEarlyWrites(window->pattern.window, window->board, m_output.record());
    }
    if (createsWindow(spec.window)) {
        prepareCreation(call);
    } else if (spec.window == WindowAction::Free && call.get(Role::Window) != 0) {
        for (Window& window : windows()) {
            if (window.handle == keyOf(*call.get<const MPI_Win*>(Role::Window))) {
                window.freedThrough = call.get(Role::Window);
            }
        }
    } else if (Window* window = spec.window == WindowAction::Flush ? windowOf(call) : nullptr) {
        reportCompletion(call, window->board, &WriteBoard::beginCompletion);
    }
}

/// A loop that polls window memory can see a write that has landed after its last call. A replay then polls
/// once too often, and takes that write from the next record.
void WindowLogger::followPolling(const LoggedCall& call) {
    constexpr TimeNs kTightLoop = 1'000;
    constexpr TimeNs kLoopDelay = 20'000;
    if (m_pollKey != 0 && m_pollKey != call.key()) {
        const std::size_t size = m_output.record().bytes().size();
        logAnnounced(Occasion::Poll);
        m_scanner.log(Urgency::FailedPoll, m_output);
        if (m_output.record().bytes().size() != size) {
            m_output.record().add(EffectKind::PollEnded, 0, 0, m_pollKey);
        }
    } else if (m_pollKey != 0 && call.spec->window == WindowAction::Sync &&
               clockNow() < m_syncEnd + kTightLoop) {
        // That is rare if the loop spends its time inside the call.
        while (clockNow() < m_syncEnd + kLoopDelay) {
            kernel(SYS_sched_yield);
        }
    }
}

DataLimit WindowLogger::after(const LoggedCall& call, bool succeeded) {
    if (createsWindow(call.spec->window)) {
        m_meeting.leave();
        if (succeeded) {
            create(call);
        } else {
            dropBoard(m_created);
        }
    } else if (call.spec->action == Action::Finalize) {
        while (m_count > 0) {
            remove(windows().back());
        }
    } else if (Window* window = windowOf(call); window != nullptr && succeeded) {
        act(call, *window);
    } else if (window != nullptr && call.spec->window == WindowAction::Free) {
        window->freedThrough = 0;
    }
    if (call.spec->events != Events::None) {
        logChanges(call);
    }
    if (m_output.error() != 0) {
        m_control->diskError.store(m_output.error());
        return DataLimit::Disk;
    }
    return m_failure;
}

void WindowLogger::prepareCreation(const LoggedCall& call) {
    m_created = {};
    WindowRegion& pattern = m_created.pattern;
    {
        const RankLock lock;
        const CommEntry* parent = mpi.comms.find(rank.recorder, call.get<MPI_Comm>(Role::Comm));
        if (parent == nullptr) {
            return;
        }
        const std::uint64_t identity[] = {parent->id, parent->constructors};
        pattern.window = trace::contentHash(identity, sizeof identity) | 1;
        pattern.member = parent->rank;
        m_created.members = parent->size;
    }
    pattern.flavor = WindowFlavor(int(call.spec->window) - int(WindowAction::Create));
    pattern.unit = call.has(Role::WindowUnit) ? call.get(Role::WindowUnit) : 1;
    if (pattern.flavor == WindowFlavor::Shared || m_created.members > WriteBoard::kMostMembers) {
        return;
    }
    const std::size_t bytes = WriteBoard::bytesFor(m_created.members);
    if (void* memory = m_created.members == 1 ? mapAside(-1, bytes, PROT_READ | PROT_WRITE)
                                              : m_meeting.join(m_control->jobKey ^ pattern.window, bytes)) {
        m_created.board = WriteBoard(memory, m_created.members, pattern.member, pattern.unit);
    }
}

void WindowLogger::create(const LoggedCall& call) {
    if (m_created.members == 0 || !m_windows.reserve(m_count + 1)) {
        m_failure = DataLimit::Memory;
        return;
    }
    Window& window = m_windows[m_count++] = std::exchange(m_created, {});
    const auto handle = *call.get<const MPI_Win*>(Role::Window);
    window.handle = keyOf(handle);
    window.pattern.createdAt = rank.recorder.lastEvent();
    if (!window.board.complete()) {
        switchToScanning(window);
    }
    WindowRegion own = window.pattern;
    own.bytes = call.get<std::uint64_t>(Role::WindowBytes);
    own.address = own.ownedByMpi() ? *call.get<const std::uint64_t*>(Role::WindowBase)
                                   : call.get<std::uint64_t>(Role::WindowBase);
    addRegion(window, own, 0);
    if (own.flavor == WindowFlavor::Shared) {
        addSharedRegions(window, handle);
    }
    if (own.ownedByMpi()) {
        logPointer(call, call.argument(Role::WindowBase), window);
    }
}

void WindowLogger::addSharedRegions(const Window& window, MPI_Win handle) {
    for (WindowRegion region{window.pattern};
         (region.member = (region.member + 1) % window.members) != window.pattern.member;) {
        MPI_Aint bytes = 0;
        int unit = 1;
        STOPLINE_LOCAL_MPI(Win_shared_query)(handle, region.member, &bytes, &unit, &region.address);
        region.bytes = static_cast<std::uint64_t>(bytes);
        region.unit = unit;
        if (bytes > 0) {
            addRegion(window, region, 0);
        }
    }
}

/// `argument` holds the address, unless the memory is MPI's.
void WindowLogger::addRegion(const Window& window, WindowRegion region, std::uint32_t argument) {
    if (region.bytes > 0 && !ReadableMemory::hasNow(toWord(region.address)) &&
        rank.gpu.examineBuffer(toWord(region.address))) {
        m_failure = DataLimit::Gpu;
        return;
    }
    region.liveAddress = region.address;
    if (region.ownedByMpi() && region.bytes > 0) {
        const auto all = dataLog.windows.slots();
        const auto neighbor = std::ranges::find_if(all, [&](const WindowRegion& other) {
            return region.address - other.mapping < other.mappingBytes;
        });
        const MappedRange found = neighbor != all.end()
                                      ? MappedRange{{neighbor->mapping, neighbor->mappingBytes}, true, true}
                                      : mappingOf(region.address);
        const AddressRange mapping = found.shared ? found.range : AddressRange{};
        if (!found.shared) {
            rank.forkSafety.noteLent(region.address);
        }
        region.mapping = mapping.begin;
        region.mappingBytes =
            mapping.bytes == 0 ? 0 : std::max(mapping.end(), region.address + region.bytes) - mapping.begin;
    }
    const bool scanned = window.board.memory() == nullptr;
    const WindowRegion* added = dataLog.windows.add(region);
    if (added == nullptr ||
        ((scanned || region.ownedByMpi()) && !m_scanner.watch(*added, region.ownedByMpi()))) {
        m_failure = DataLimit::Memory;
        return;
    }
    m_output.record().add(EffectKind::RegionAdded, argument, 0, sizeof region);
    m_output.record().append(&region, sizeof region);
    if (!scanned && region.ownedByMpi()) { // its uninitialised contents may be the bug
        m_scanner.scanRegion(*added, &m_output);
        m_scanner.forget(*added);
    }
}

void WindowLogger::removeRegion(WindowRegion& region) {
    if (!region.ownedByMpi()) {
        m_scanner.scanRegion(region, &m_output);
    }
    m_output.record().add(EffectKind::RegionRemoved, trace::kRegionBases + dataLog.windows.slotOf(region));
    m_scanner.forget(region);
    dataLog.windows.remove(region);
}

void WindowLogger::remove(Window& window) {
    for (WindowRegion& region : dataLog.windows.slots()) {
        if (region.window == window.pattern.window) {
            removeRegion(region);
        }
    }
    dropBoard(window);
    window = m_windows[--m_count];
}

void WindowLogger::dropBoard(Window& window) {
    if (window.board.memory() != nullptr) {
        kernel(SYS_munmap, window.board.memory(), WriteBoard::bytesFor(window.members));
        window.board = {};
    }
}

void WindowLogger::switchToScanning(Window& window) {
    if (window.board.memory() != nullptr) {
        window.board.abandon();
    }
    dropBoard(window);
    for (const WindowRegion& region : dataLog.windows.slots()) {
        if (region.window == window.pattern.window && !m_scanner.watch(region, false)) {
            m_failure = DataLimit::Memory;
        }
    }
}

void WindowLogger::close() {
    m_meeting.leave();
    const auto abandon = [](Window& window) {
        if (window.board.memory() != nullptr) {
            window.board.abandon();
        }
        dropBoard(window);
    };
    abandon(m_created);
    std::ranges::for_each(windows(), abandon);
    m_count = 0;
}

void WindowLogger::act(const LoggedCall& call, Window& window) {
    window.hadEpoch = window.hadEpoch || call.spec->window >= WindowAction::Access;
    switch (call.spec->window) {
    case WindowAction::Access:
        if (call.get(Role::Target) < window.members &&
            !describeAccess(call, window.pattern.window, window.board, m_output.record())) {
            m_failure = DataLimit::Datatype;
        }
        return;
    case WindowAction::Flush:
    case WindowAction::Fence:
    case WindowAction::Complete:
        return reportCompletion(call, window.board, &WriteBoard::endCompletion);
    case WindowAction::Post:
        return window.board.setExposed(true);
    case WindowAction::Wait:
        return window.board.setExposed(isFailedPoll(call));
    case WindowAction::Attach: {
        WindowRegion region = window.pattern;
        region.address = call.get<std::uint64_t>(Role::WindowBase);
        region.bytes = call.get<std::uint64_t>(Role::WindowBytes);
        return region.bytes > 0 ? addRegion(window, region, call.argument(Role::WindowBase)) : void();
    }
    case WindowAction::Detach:
        logAnnounced(Occasion::Ordinary);
        for (WindowRegion& region : dataLog.windows.slots()) {
            if (region.window == window.pattern.window && region.bytes > 0 &&
                region.address == call.get<std::uint64_t>(Role::WindowBase)) {
                return removeRegion(region);
            }
        }
        return;
    case WindowAction::Free:
        if (!window.pattern.ownedByMpi()) {
            logAnnounced(Occasion::Ordinary, &window);
        }
        return remove(window);
    case WindowAction::Query:
        // MPI may give direct access to the peers of any window, but only shared windows are scanned for it.
        if (!logPointer(call, call.argument(Role::WindowBase), window) &&
            *fromWord<const MPI_Aint*>(call.words[2]) > 0) {
            m_failure = DataLimit::OneSided;
        }
        return;
    case WindowAction::GetAttribute:
        return logAttribute(call, window);
    default:
        return;
    }
}

/// False if the pointer that the argument points to is in no region of the window.
bool WindowLogger::logPointer(const LoggedCall& call, std::uint32_t argument, const Window& window) {
    const auto pointer = *fromWord<const std::uint64_t*>(call.words[argument]);
    for (const WindowRegion& region : dataLog.windows.slots()) {
        if (region.window == window.pattern.window && pointer - region.address < region.bytes) {
            m_output.record().add(EffectKind::WindowPointer,
                                  trace::kRegionBases + dataLog.windows.slotOf(region),
                                  toWord(pointer - region.address), argument);
            return true;
        }
    }
    m_output.record().add(EffectKind::Store, argument, 0, sizeof pointer);
    m_output.record().append(&pointer, sizeof pointer);
    return false;
}

void WindowLogger::logAttribute(const LoggedCall& call, const Window& window) {
    constexpr std::uint32_t kValue = 2;
    if (!readsWindowProperty(call) || *call.get<const int*>(Role::Flag) == 0) {
        return;
    }
    if (call.words[1] == MPI_WIN_BASE) {
        logPointer(call, kValue, window);
        return;
    }
    const Word value = call.words[1] == MPI_WIN_SIZE ? **fromWord<MPI_Aint**>(call.words[kValue])
                                                     : **fromWord<int**>(call.words[kValue]);
    m_output.record().add(EffectKind::WindowProperty, kValue, 0, static_cast<std::uint64_t>(value));
}

void WindowLogger::logAnnounced(Occasion occasion, const Window* endedEpoch) {
    for (Window& window : windows()) {
        if (window.board.complete()) {
            logAnnouncedWrites(window.pattern.window, window.board,
                               &window == endedEpoch ? Occasion::EpochEnd : occasion, m_output);
        } else if (window.board.memory() != nullptr) {
            switchToScanning(window);
        }
    }
}

void WindowLogger::logChanges(const LoggedCall& call) {
    const WindowAction action = call.spec->window;
    const bool failed = isFailedPoll(call);
    const bool polls = failed || action == WindowAction::Sync || action == WindowAction::Flush;
    const bool endsEpoch = !failed && (action == WindowAction::Fence || action == WindowAction::Wait);
    const bool catchesUp = std::exchange(m_afterCheckpoint, false);
    if (catchesUp || !onlyStarts(*call.spec)) {
        Occasion occasion = Occasion::Ordinary;
        if (catchesUp) {
            occasion = Occasion::EpochEnd;
        } else if (polls) {
            occasion = Occasion::Poll;
        }
        logAnnounced(occasion, endsEpoch ? windowOf(call) : nullptr);
        scan(failed ? Urgency::FailedPoll : urgencyOf(call),
             call.events == Events::Call && onlyReceives(call));
    }
    m_pollKey = polls ? call.key() : 0;
    m_syncEnd = action == WindowAction::Sync ? clockNow() : 0;
}

void WindowLogger::scan(Urgency urgency, bool races) {
    const std::uint64_t before = m_output.loggedBytes();
    m_scanner.log(urgency, m_output);
    if (races && m_output.loggedBytes() != before) {
        m_output.record().add(EffectKind::RacingChanges);
    }
}

void WindowLogger::noteCheckpoint() {
    m_afterCheckpoint = true;
    for (const WindowRegion& region : dataLog.windows.slots()) {
        m_scanner.scanRegion(region, nullptr);
    }
}

} // namespace stopline::preload
