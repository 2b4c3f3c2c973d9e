#include "app/dap/launch_config.h"

#include <QJsonDocument>

#include <gtest/gtest.h>

namespace stopline::app::dap {
namespace {

Result<LaunchConfig> configOf(const char* json, StartKind kind = StartKind::Launch) {
    return readLaunchConfig(QJsonDocument::fromJson(json).object(), kind);
}

std::string notesOnConfig(const char* json) {
    const Result<LaunchConfig> config = configOf(json);
    return (config ? config.value().line.notes.join(u'\n') : config.error().text).toStdString();
}

TEST(LaunchConfig, AnUnknownKeyIsReported) {
    EXPECT_EQ(
        notesOnConfig(R"({"program": "./app", "stopAtEntry": true})"),
        "The configuration's key `stopAtEntry` is unknown, and has no effect. Did you mean `stopOnEntry`?");
}

TEST(LaunchConfig, AKeyOfTheOtherRequestIsReported) {
    EXPECT_EQ(notesOnConfig(R"({"program": "./app", "processId": 5})"),
              "The configuration's key `processId` has no effect in the request `launch`.");
    EXPECT_TRUE(
        configOf(R"({"ranks": 2})", StartKind::Attach)
            .error()
            .text.endsWith(u"The configuration's key `ranks` has no effect in the request `attach`."));
}

TEST(LaunchConfig, TheKeysOfEditorsAreNotReported) {
    EXPECT_EQ(notesOnConfig(R"({"program": "./app", "type": "stopline", "request": "launch", "name": "a",
        "preLaunchTask": "make", "preRestartTask": "make", "postRestartTask": "b", "noDebug": false, "linux": {},
        "suppressMultipleSessionWarning": true, "__sessionId": "1", "__configurationTarget": 6})"),
              "");
}

TEST(LaunchConfig, OptionsShareTheReaders) {
    const Result<LaunchConfig> config = configOf(R"({"program": "./app", "options": ["--keep", "1.5 GiB"]})");
    ASSERT_TRUE(config.ok()) << config.error().text.toStdString();
    EXPECT_EQ(config.value().line.launch.keepBytes, quint64{3} << 29);
}

} // namespace
} // namespace stopline::app::dap
