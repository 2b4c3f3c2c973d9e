#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/tap_reader.h"

namespace stopline::seek {

/// The executions of the user's Python lines in the main thread.
struct PythonCounts {
    struct Line {
        std::string file;
        std::string function;
        int line = 0;
        std::uint64_t count = 0;
    };
    /// By the library's key. A comprehension and a raised exception have other keys than their statement.
    std::map<std::uint64_t, Line> lines;

    void add(const PythonCounts& other);
};

/// Taps the function that a probe calls at each Python line. It has no tap in other programs.
class PythonLineTap final : public scan::TapReader {
  public:
    PythonLineTap(const process::ProcessMemory& checkpoint, PythonCounts& counts);

  private:
    void onPass(const scan::Pass& pass) override;

    PythonCounts& m_counts;
};

} // namespace stopline::seek
