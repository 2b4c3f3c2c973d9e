// Logs the life of the live rank's windows, and the changes that other ranks make to their memory.
#pragma once

#include "tracelib/preload/logs/data/host_meeting.h"
#include "tracelib/preload/logs/data/window_scanner.h"
#include "tracelib/preload/logs/data/write_board.h"

namespace stopline::preload {

/// Returns true for MPI_Win_get_attr with a predefined key.
[[nodiscard]] bool readsWindowProperty(const LoggedCall& call);

/// CallLogger owns it. Programs order their window accesses by barriers and messages too, so nearly every
/// call logs changes. A WriteBoard finds them if all members share a host, and the WindowScanner otherwise.
class WindowLogger {
  public:
    void open(trace::DataControl& control, EffectList& record, StreamWriter& contents);

    [[nodiscard, gnu::always_inline]] bool concerns(CallView call) const {
        return call.spec->window != WindowAction::None || (m_count > 0 && call.spec->events != Events::None);
    }
    void before(const LoggedCall& call);
    /// Returns the window whose fetches the call has completed, or 0.
    [[nodiscard]] HandleKey completedWindow(const LoggedCall& call);
    /// Returns true if the call frees a shared window that had no epoch. Its members may have waited for each
    /// other's stores, which a replay cannot repeat.
    [[nodiscard]] bool endsDirectSharing(const LoggedCall& call);
    /// Returns why the log must end, if it must.
    trace::DataLimit after(const LoggedCall& call, bool succeeded);
    /// Call it when a checkpoint has seen changes that are not logged yet.
    void noteCheckpoint();
    /// Call it when an image may have other contents there than the log.
    void markChanged(AddressRange pages) { m_scanner.markChanged(pages); }
    /// Call it when the log has ended. This rank no longer announces its writes.
    void close();

  private:
    struct Window {
        HandleKey handle = 0;
        trace::WindowRegion pattern; ///< These are the fields that its regions have in common.
        int members = 0;
        bool hadEpoch = false;
        /// This is the argument of the MPI_Win_free in progress, which resets the handle.
        Word freedThrough = 0;
        WriteBoard board; ///< If the board has no memory, the window's regions are scanned.
    };

    [[nodiscard]] std::span<Window> windows() { return {m_windows.data(), m_count}; }
    Window* windowOf(const LoggedCall& call);
    void prepareCreation(const LoggedCall& call);
    void create(const LoggedCall& call);
    void addRegion(const Window& window, trace::WindowRegion region, std::uint32_t argument);
    void addSharedRegions(const Window& window, MPI_Win handle);
    void removeRegion(trace::WindowRegion& region);
    void remove(Window& window);
    static void dropBoard(Window& window);
    void switchToScanning(Window& window);

    void act(const LoggedCall& call, Window& window);
    bool logPointer(const LoggedCall& call, std::uint32_t argument, const Window& window);
    void logAttribute(const LoggedCall& call, const Window& window);
    void logAnnounced(WriteBoard::Occasion occasion, const Window* endedEpoch = nullptr);
    void logChanges(const LoggedCall& call);
    void followPolling(const LoggedCall& call);
    /// `races` says that nothing orders the changes with the segment before the call.
    void scan(WindowScanner::Urgency urgency, bool races);

    trace::DataControl* m_control = nullptr;
    trace::DataLimit m_failure = trace::DataLimit::None;
    Pool<Window, 16> m_windows;
    std::size_t m_count = 0;
    WindowScanner m_scanner;
    WindowOutput m_output;
    bool m_afterCheckpoint = false;
    /// This is the key of the last call, if the program may have been polling window memory with it.
    std::uint64_t m_pollKey = 0;
    TimeNs m_syncEnd = 0;

    // These describe the creation in progress.
    Window m_created;
    HostMeeting m_meeting;
};

} // namespace stopline::preload
