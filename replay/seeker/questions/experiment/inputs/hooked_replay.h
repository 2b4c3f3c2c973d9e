#pragma once

#include "replay/seeker/questions/experiment/free_replay.h"

#include <array>
#include <map>

namespace stopline::inputs {

/// A function of the preload library through which the program gets its files.
struct FileHook {
    enum class Action : std::uint8_t { Open, OpenAt, Read, ReadAt, Seek, Close };
    Action action = Action::Open;
    bool hasStream = false; ///< The function takes a stream in place of a descriptor.
};
using FileHooks = std::map<seek::Address, FileHook>;

[[nodiscard]] FileHooks fileHooksOf(seek::ProgramImage& image);
/// The entries of the functions whose symbols match, in the files whose paths contain `library`.
[[nodiscard]] std::map<seek::Address, std::string> entriesOf(seek::ProgramImage& image, const char* library,
                                                             const char* symbols);

/// A replay that stops whenever one of those functions returns. The Setup and the hooks must outlive it.
class HookedReplay {
  public:
    enum class Stop : std::uint8_t { Returned, Visit, Segment, End };
    struct Call {
        FileHook hook;
        std::array<std::uint64_t, 4> arguments{};
        int descriptor = -1;
        std::int64_t result = 0;
        seek::Mark end; ///< it also names the call in a replay with slightly different input
    };

    HookedReplay(const experiment::Setup& setup, const FileHooks& hooks, std::uint64_t segment);

    /// Runs at most to the start of a later segment. It also stops at the code address `visited`.
    Stop advance(std::uint64_t segment, seek::Address visited = 0);
    [[nodiscard]] const Call& call() const { return m_call; }
    [[nodiscard]] experiment::FreeReplay& replay() { return m_replay; }

  private:
    void enter(seek::Address entry);
    void leave();
    [[nodiscard]] int descriptorIn(std::uint64_t word) const;

    const FileHooks& m_hooks;
    experiment::FreeReplay m_replay;
    std::map<std::pair<std::uint64_t, seek::Address>, std::uint64_t> m_entries; ///< by segment and function
    Call m_call;
    seek::Address m_return = 0; ///< of the call under way
};

} // namespace stopline::inputs
