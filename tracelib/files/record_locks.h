// Closing any descriptor of a file releases all POSIX record locks that the process holds on it. So the store
// must not simply open and close a file of the program.
#pragma once

namespace stopline::files {

/// Call before the process takes a record lock.
void expectRecordLocks();

/// Runs `task(argument)` so that the descriptors which it closes release no lock, and returns its result and
/// errno. Returns false if it cannot be run.
bool runSparingLocks(bool (*task)(void*), void* argument);

/// `task` may use the caller's memory and descriptors, but must close those that it opens.
template <typename Task>
bool sparingLocks(Task task) {
    return runSparingLocks([](void* given) -> bool { return (*static_cast<Task*>(given))(); }, &task);
}

} // namespace stopline::files
