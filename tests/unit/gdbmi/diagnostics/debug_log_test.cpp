#include "gdbmi/base/diagnostics/debug_log.h"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <unistd.h>

namespace stopline::diagnostics {
namespace {

class DebugLog : public testing::Test {
  protected:
    void TearDown() override {
        setLogSink({});
        std::filesystem::remove(m_path);
    }
    /// Without the times.
    [[nodiscard]] std::string contents() const {
        std::ifstream file(m_path);
        std::string text;
        for (std::string line; std::getline(file, line);) {
            text += line.substr(line.find(' ') + 1) + '\n';
        }
        return text;
    }

    std::string m_path = testing::TempDir() + "stopline-log-" + std::to_string(::getpid());
};

TEST_F(DebugLog, EvaluatesNothingWhileOff) {
    int evaluated = 0;
    STOPLINE_LOG(++evaluated);
    EXPECT_EQ(evaluated, 0);
}

TEST_F(DebugLog, NamesTheSourceOfEachLineAndHidesSecrets) {
    logToFile(::open(m_path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR));
    hideInLog("c0ffee");
    STOPLINE_LOG("token ", "c0ffee", ", ", 2, "\nc0ffeec0ffee");
    relayLogLine("agent 1", encodeLogLine("seeker", "query"));
    relayLogLine("agent 1", "damaged");
    EXPECT_EQ(contents(), "[debugger] Stopline debug log; times are UTC\n[debugger] token <hidden>, 2\n"
                          "[debugger] <hidden><hidden>\n[agent 1 seeker] query\n");
}

} // namespace
} // namespace stopline::diagnostics
