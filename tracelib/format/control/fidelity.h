// Shared memory by which the agent (A) and the library (L) tell whether a replay repeats the live run.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

namespace stopline::trace {

inline constexpr const char* kLacksAssignment = "may have passed the place of your assignment without it";
/// This is a printf format, which takes the line.
inline constexpr char kOtherOutput[] = "prints \"%.*s\", which the live run did not print";

/// Where the user has changed the live process. The library writes it.
struct AssignmentTable {
    static constexpr std::uint32_t kEntries = 1024; ///< The last one stands for all later assignments.
    struct Entry {
        std::uint64_t calls; ///< This many calls were completed before the assignment.
        bool inCall;
    };
    std::atomic<std::uint32_t> count;
    Entry entries[kEntries];
};

/// Copies of the live rank's standard output and standard error, without carriage returns.
struct LiveOutput {
    static constexpr std::size_t kStreams = 2;
    static constexpr std::size_t kMostBytes = std::size_t{16} << 20;
    struct Stream {
        std::int32_t descriptor; // A: The descriptor of the copy, or 0 if there is none.
        std::uint64_t device;    // A: The device and the inode of the rank's end of the pipe or terminal.
        std::uint64_t inode;
        std::atomic<std::uint64_t> length; // A
    };
    Stream streams[kStreams];
    std::atomic<std::uint64_t> throughCall; // A: The copies have all that was printed before this call.
    std::uint64_t stdoutAddress;            // L: The address of libc's FILE for stdout.
};

/// How far one stream of a replay has been compared.
struct OutputCursor {
    static constexpr std::size_t kChunkBytes = 4096;
    static constexpr std::size_t kQuotedBytes = 80;
    /// This is the inode of the file that receives the stream, or 0 if the stream is not compared.
    std::uint64_t inode = 0;
    std::uint64_t compared = 0;
    std::uint64_t inLive = 0; ///< This is the end of the last match.

    /// Looks for each complete line of `chunk`, the next output of the replay, among the line ends of `live`,
    /// and returns the start of the first one that is missing. A checkpoint can lie in the middle of a line,
    /// MPI prints only live, and threads print in any order.
    std::optional<std::string_view> compare(std::string_view chunk, std::string_view live) {
        if (chunk.size() == kChunkBytes && chunk.find('\n') == std::string_view::npos) {
            compared += chunk.size();
        }
        for (std::size_t end = 0; (end = chunk.find('\n')) != std::string_view::npos;
             chunk.remove_prefix(end + 1)) {
            std::string_view line = chunk.substr(0, end + 1);
            line.remove_prefix(line.rfind('\r') + 1);
            if (!find(line, live, std::min<std::size_t>(inLive, live.size())) && !find(line, live, 0)) {
                return line.substr(0, std::min(line.size() - 1, kQuotedBytes));
            }
            compared += end + 1;
        }
        return std::nullopt;
    }

  private:
    bool find(std::string_view line, std::string_view live, std::size_t from) {
        const auto* found = static_cast<const char*>(
            ::memmem(live.data() + from, live.size() - from, line.data(), line.size()));
        inLive = found != nullptr ? static_cast<std::uint64_t>(found - live.data()) + line.size() : inLive;
        return found != nullptr;
    }
};

} // namespace stopline::trace
