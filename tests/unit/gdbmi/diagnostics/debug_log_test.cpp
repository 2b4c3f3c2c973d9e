#include "gdbmi/base/diagnostics/debug_log.h"

#include <gtest/gtest.h>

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
    ASSERT_EQ(openLogFile(m_path), "");
    hideInLog("c0ffee");
    STOPLINE_LOG("token ", "c0ffee", ", ", 2, "\nc0ffeec0ffee");
    relayLogLine("agent 1", encodeLogLine("seeker", "query"));
    relayLogLine("agent 1", "damaged");
    EXPECT_EQ(contents(), "[debugger] Stopline debug log; times are UTC\n[debugger] token <hidden>, 2\n"
                          "[debugger] <hidden><hidden>\n[agent 1 seeker] query\n");
}

TEST_F(DebugLog, ReplacesAnEarlierLogAndMakesItPrivate) {
    using std::filesystem::perms;
    ASSERT_EQ(openLogFile(m_path), "");
    STOPLINE_LOG("earlier");
    std::filesystem::permissions(m_path, perms::all);
    ASSERT_EQ(openLogFile(m_path), "");
    EXPECT_EQ(contents(), "[debugger] Stopline debug log; times are UTC\n");
    EXPECT_EQ(std::filesystem::status(m_path).permissions(), perms::owner_read | perms::owner_write);
}

TEST_F(DebugLog, LeavesOtherFilesAlone) {
    std::ofstream(m_path) << "results\n";
    EXPECT_NE(openLogFile(m_path).find("the file exists and is no debug log"), std::string::npos);
    EXPECT_EQ(contents(), "results\n");
    EXPECT_FALSE(logIsOn);
}

} // namespace
} // namespace stopline::diagnostics
