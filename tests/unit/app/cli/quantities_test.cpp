#include "app/cli/command_line.h"
#include "app/script/quantities.h"
#include "gdbmi/gdb/environment/gdb_environment.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/protocol/link_timeout.h"

#include <QTemporaryDir>

#include <gtest/gtest.h>

namespace stopline::app {
namespace {

using namespace Qt::StringLiterals;

std::int64_t millisecondsIn(const QString& text) {
    const auto time = readDuration(text, BareNumber::IsRefused);
    return time ? time.value().count() : -1;
}

std::string causeOfRefusedTime(const QString& text) {
    const auto time = readDuration(text, BareNumber::IsRefused);
    return time ? "accepted" : time.error().text.toStdString();
}

TEST(Quantities, DurationsAsPeopleTypeThem) {
    for (const QString& text : {u"1h30m"_s, u"1.5h"_s, u"90min"_s, u"01:30:00"_s, u"0-1:30"_s,
                                u" 1 H 30 Minutes\r"_s, u"5400s"_s, u"1\u00a0hour 1800000ms"_s}) {
        EXPECT_EQ(millisecondsIn(text), 5'400'000) << text.toStdString();
    }
    EXPECT_EQ(millisecondsIn(u"2-12:00:00"_s), 216'000'000);
    EXPECT_EQ(millisecondsIn(u"0"_s), 0);
    EXPECT_EQ(readDuration(u"0.25"_s, BareNumber::IsSeconds).value().count(), 250);
}

TEST(Quantities, AmbiguousDurationsNameTheCause) {
    EXPECT_EQ(causeOfRefusedTime(u"1:30"_s),
              "it can mean hours and minutes, or minutes and seconds; write 1h30m or 1m30s");
    EXPECT_EQ(causeOfRefusedTime(u"1,5h"_s),
              "a comma can be a decimal point or separate thousands; write 1.5 or 1500");
    EXPECT_EQ(causeOfRefusedTime(u"60"_s), "60 has no unit");
    EXPECT_EQ(causeOfRefusedTime(u"1h30"_s), "30 has no unit");
    EXPECT_EQ(causeOfRefusedTime(u"3w"_s), "w is none of the units d, h, m, s, ms, us and ns");
    EXPECT_EQ(causeOfRefusedTime(u"1:75:00"_s), "its minutes and seconds must be below 60");
    for (const QString& text :
         {u""_s, u"soon"_s, u"-5s"_s, u"-5"_s, u"nan"_s, u"inf"_s, u"1m1h"_s, u"99999999d"_s}) {
        EXPECT_EQ(millisecondsIn(text), -1) << text.toStdString();
        EXPECT_FALSE(readDuration(text, BareNumber::IsSeconds).ok()) << text.toStdString();
    }
}

TEST(Quantities, Sizes) {
    for (const QString& text : {u"8G"_s, u"8GB"_s, u"8 GiB"_s, u"8gb"_s, u"8192M"_s, u"8589934592"_s}) {
        EXPECT_EQ(readSize(text).value(), quint64{8} << 30) << text.toStdString();
    }
    EXPECT_EQ(readSize(u"1.5G"_s).value(), quint64{3} << 29);
    for (const QString& text : {u""_s, u"lots"_s, u"1,5G"_s, u"1.5"_s, u"-1G"_s, u"8X"_s, u"99999P"_s}) {
        EXPECT_FALSE(readSize(text).ok()) << text.toStdString();
    }
}

TEST(Quantities, OptionsShareTheReaders) {
    const CommandLine line = parseCommandLine({u"record"_s, u"--last"_s, u"00:10:00"_s, u"--hang"_s,
                                               u"2min"_s, u"--keep"_s, u"1.5 GB"_s, u"./app"_s});
    ASSERT_EQ(line.mode, RunMode::Record) << line.text.toStdString();
    EXPECT_EQ(line.flight.value().last, std::chrono::minutes(10));
    EXPECT_EQ(line.hangSeconds, 120);
    EXPECT_EQ(line.launch.keepBytes, quint64{3} << 29);
    EXPECT_EQ(parseCommandLine({u"check"_s, u"--timeout"_s, u"1.5h"_s, u"./app"_s}).check.timeout,
              std::chrono::minutes(90));
}

TEST(Quantities, ShortDurationsAreExact) {
    EXPECT_EQ(readExactDuration(u"1.5 \u00b5s"_s, BareNumber::IsRefused).value().count(), 1500);
    EXPECT_EQ(readExactDuration(u"2e-6"_s, BareNumber::IsSeconds).value().count(), 2000);
    EXPECT_EQ(millisecondsIn(u"1ns"_s), 1);
}

/// Sets an environment variable for its own lifetime.
class ScopedVariable {
  public:
    ScopedVariable(const char* name, const char* value) : m_name(name) { qputenv(name, value); }
    ~ScopedVariable() { qunsetenv(m_name); }
    Q_DISABLE_COPY_MOVE(ScopedVariable)

  private:
    const char* m_name;
};

TEST(Quantities, TheLinkTimeoutTakesAUnit) {
    const ScopedVariable timeout("STOPLINE_LINK_TIMEOUT", "2m");
    EXPECT_EQ(agent::linkTimeout(), std::chrono::minutes(2));
    EXPECT_TRUE(parseCommandLine({u"record"_s, u"./app"_s}).notes.isEmpty());
}

TEST(Quantities, AnAmbiguousVariableIsReported) {
    const ScopedVariable timeout("STOPLINE_LINK_TIMEOUT", "1:30");
    EXPECT_EQ(agent::linkTimeout(), std::chrono::seconds(75));
    EXPECT_EQ(
        parseCommandLine({u"record"_s, u"./app"_s}).notes.join(u'\n').toStdString(),
        "STOPLINE_LINK_TIMEOUT needs a number of seconds, or a time such as 2m, not `1:30`: it can mean "
        "hours and minutes, or minutes and seconds; write 1h30m or 1m30s. The default applies");
}

TEST(Quantities, GdbGetsItsLimitInSeconds) {
    EXPECT_EQ(agent::gdbEnvironment("gdb", {"STOPLINE_READ_SECONDS=1.5min"}).variables.at(0),
              "STOPLINE_READ_SECONDS=90");
}

TEST(Quantities, TheFileLimitTakesEverySize) {
    const QTemporaryDir folder;
    const ScopedVariable limit("STOPLINE_FILE_LIMIT", "1.5 GB");
    const replay::CreatedStore store = replay::createFileStore(folder.path());
    EXPECT_EQ(store.problem.toStdString(), "");
    ASSERT_NE(store.lease, nullptr);
    EXPECT_EQ(store.lease->settings().copyLimit, std::uint64_t{3} << 29);
}

TEST(Quantities, TheRemoteScriptGetsSeconds) {
    EXPECT_EQ(parseCommandLine({u"duration-in-seconds"_s, u"01:30:00"_s}).text.toStdString(), "5400\n");
    EXPECT_EQ(parseCommandLine({u"duration-in-seconds"_s, u"0"_s}).mode, RunMode::Invalid);
}

} // namespace
} // namespace stopline::app
