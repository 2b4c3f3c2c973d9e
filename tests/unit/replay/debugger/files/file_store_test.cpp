// Runs ordinary programs with the preload library, and compares them with plain runs.
#include "replay/debugger/files/file_check.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/files/run_progress.h"
#include "tracelib/files/staged_file.h"
#include "tracelib/files/store_lease.h"

#include <QProcess>
#include <QTemporaryDir>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <future>
#include <random>
#include <sys/ptrace.h>
#include <sys/wait.h>

namespace {

using namespace stopline;

class FileStore : public testing::Test {
  protected:
    void SetUp() override { reset(); }
    void reset(std::uint64_t limit = files::kDefaultCopyLimit) {
        m_lease.reset();
        m_folder = std::make_unique<QTemporaryDir>();
        m_lease = files::StoreLease::create(m_folder->path().toStdString(), limit);
    }
    std::string shell(const std::string& command,
                      const std::optional<files::Settings>& settings = std::nullopt) const {
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        if (settings) {
            environment.insert(QStringLiteral("LD_PRELOAD"), QStringLiteral(STOPLINE_PRELOAD));
            environment.insert(QString::fromLatin1(files::kFilesVariable),
                               QString::fromUtf8(settings->encode().c_str()));
        }
        QProcess process;
        process.setProcessEnvironment(environment);
        process.setWorkingDirectory(m_folder->path());
        process.setProcessChannelMode(QProcess::MergedChannels);
        process.start(QStringLiteral("/bin/sh"), {QStringLiteral("-ec"), QString::fromStdString(command)});
        EXPECT_TRUE(process.waitForFinished());
        std::string output = process.readAll().toStdString();
        EXPECT_EQ(process.exitCode(), 0) << command << "\n" << output;
        return output;
    }
    std::string run(std::uint64_t number, const std::string& command) const {
        EXPECT_TRUE(m_lease->beginRun(number));
        return shell(command, m_lease->ofRun(number).settings());
    }
    files::PublishReport publish(std::uint64_t number) const {
        m_lease->markFurthest(number);
        return m_lease->endRun(number);
    }
    [[nodiscard]] std::string tree() const {
        return shell(
            "find . -name '.stopline*' -prune -o -printf '%p %M %l\\n' -type f -exec cksum {} + | sort");
    }
    [[nodiscard]] std::string path(const std::string& name) const {
        return m_folder->path().toStdString() + "/" + name;
    }
    [[nodiscard]] files::Store store() const { return m_lease->ofRun(0); }

    /// The first run does `first`. Replays that do `further` and then `whole` must behave like a plain run.
    void compareWithPlainRun(const std::string& setup, const std::string& first, const std::string& further,
                             const std::string& whole) {
        reset();
        m_lease.reset();
        shell(setup);
        const std::string output = shell(whole);
        const std::string result = tree();
        reset();
        shell(setup);
        const std::string beginning = run(0, first);
        EXPECT_EQ(beginning, output.substr(0, beginning.size()));
        const std::string furthest = tree();
        run(1, further);
        EXPECT_EQ(tree(), furthest);
        EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
        EXPECT_EQ(run(2, whole), output);
        EXPECT_EQ(publish(2).warnings, std::vector<std::string>());
        EXPECT_EQ(tree(), result);
    }

    /// Hands the store to an agent, which is killed after `calls` system calls as it leaves. Returns false if
    /// it needed fewer.
    bool killLastAgentAfter(int calls) {
        const pid_t agent = fork();
        if (agent == 0) {
            auto lease = files::StoreLease::join(m_lease->settings());
            if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0 && raise(SIGSTOP) == 0) {
                lease.reset();
            }
            _exit(0);
        }
        int status = 0;
        waitpid(agent, &status, 0);
        EXPECT_TRUE(WIFSTOPPED(status));
        m_lease.reset();
        for (int stop = 0; stop < 2 * calls && WIFSTOPPED(status); ++stop) {
            ptrace(PTRACE_SYSCALL, agent, nullptr, nullptr);
            waitpid(agent, &status, 0);
        }
        return WIFSTOPPED(status) && kill(agent, SIGKILL) == 0 && waitpid(agent, &status, 0) == agent;
    }

    std::unique_ptr<QTemporaryDir> m_folder;
    std::unique_ptr<files::StoreLease> m_lease;
};

TEST_F(FileStore, RandomOperationsMatchAPlainRun) {
    const int seeds = std::max(12, qEnvironmentVariableIntValue("STOPLINE_TEST_SEEDS"));
    for (int seed = 1; seed <= seeds && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        const std::string program =
            "/usr/bin/python3 -S " RANDOM_FILE_OPERATIONS " " + std::to_string(seed) + " ";
        compareWithPlainRun("mkdir -p d/e; seq 9 >a; seq 200000 >b; seq 5 >d/a; seq 900 >d/e/c; ln -s d/a f",
                            program + std::to_string(seed * 13 % 100), program + "120", program + "250");
    }
}

TEST_F(FileStore, ShellToolsMatchAPlainRun) {
    const std::string first =
        "cat log; echo more >>log; mv out out.old; mkdir -p out/x/y; cp -a out.old/1 out/x; ls out*;";
    const std::string whole =
        first + "sed -i s/1/2/ out/x/1; rm -r out.old; gzip -n log; t=$(mktemp ./tXXXXXX); mv $t z;"
                "cd out/x; echo 'echo hello' >s; chmod +x s; ./s; cat ../x/[1s]; find ../.. | sort";
    compareWithPlainRun("echo old >log; mkdir out; echo 1 >out/1", first, first, whole);
}

TEST_F(FileStore, OnlyContentsThatAReplayNeedsAreCopied) {
    shell("for f in input log output state; do seq 9 >$f; done");
    run(0, "cat input state log; echo 1 >>log; echo 1 >output; echo 1 >state; /usr/bin/python3 -S -c \""
           "open('input', 'r+').read(); f = open('log', 'r+'); f.seek(0, 2); f.write('2'); f.close()\"");
    std::vector<std::string> saved;
    store().forEach(files::kSaved,
                    [&](std::string_view, const files::Path& file) { saved.emplace_back(file.view()); });
    EXPECT_EQ(saved, std::vector{path("state")});
}

TEST_F(FileStore, ChangedInputsAreNamedAndOutputsAreNot) {
    shell("echo 1 >input; echo 1 >same; echo 1 >state");
    run(0, "cat input same state; echo 2 >state; echo 3 >output");
    shell("echo 22 | tee input state output");
    const replay::FileFindings found = replay::checkFiles(store());
    EXPECT_EQ(found.changedInputs.join(u' ').toStdString(), path("input"));
    EXPECT_TRUE(found.unprotected.isEmpty());
}

TEST_F(FileStore, AFileOverTheLimitIsNamedAndNeverReplaced) {
    reset(4);
    shell("echo 123456 >big");
    run(0, "printf a 1<>big");
    EXPECT_TRUE(
        replay::checkFiles(store()).unprotected.value(0).contains(u"/big is not protected: it was larger"));
    run(1, "printf bbbbbbbb 1<>big");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("cat big big.stopline-replay"), "a23456\nbbbbbbbb");
}

TEST_F(FileStore, AnEditDuringTheReplaySurvives) {
    run(0, "echo first >out");
    run(1, "echo replay >out");
    shell("echo edited by hand >out");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("cat out out.stopline-replay"), "edited by hand\nreplay\n");
}

TEST_F(FileStore, ALineBetweenTwoOfTheJobsSurvives) {
    run(0, "exec 3>>log; echo 1 >&3; LD_PRELOAD= sh -c 'echo other >>log'; echo 2 >&3");
    run(1, "seq 3 >>log");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("cat log log.stopline-replay"), "1\nother\n2\n1\n2\n3\n");
}

TEST_F(FileStore, ConcurrentRanksAreNotMistakenForOthers) {
    const std::string ranks =
        "for r in 1 2 3; do for i in $(seq 900); do echo $n; done >>log & "
        "yes $n | dd of=data bs=2 seek=${r}000 count=900 conv=notrunc status=none & done; wait";
    run(0, "n=a; " + ranks);
    run(1, "n=b; " + ranks);
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("grep -ac b log data"), "log:2700\ndata:2700\n");
}

TEST_F(FileStore, ALineAmidConcurrentAppendsSurvives) {
    run(0, "for r in 1 2; do until test -e stop; do echo a; done >>log & done;"
           "LD_PRELOAD= sh -c 'until test -s log; do :; done; echo other >>log; touch stop'; wait");
    run(1, "echo b >>log");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("grep -c other log"), "1\n");
}

TEST_F(FileStore, AFileThatAnotherProgramHoldsOpenStays) {
    run(0, "echo 1 >>log");
    std::ofstream other(path("log"), std::ios::app);
    run(1, "seq 2 >>log");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    other << "other\n" << std::flush;
    EXPECT_EQ(shell("cat log"), "1\nother\n");
}

TEST_F(FileStore, AFileThatIsOpenedDuringPublishingStays) {
    shell("echo 1 >log; echo 2 >new");
    const files::Path log(path("log"));
    const files::FileState checked = files::FileState::of(log.c_str());
    std::ofstream other(path("log"), std::ios::app);
    EXPECT_FALSE(files::StagedFile(store(), log).remove(log.c_str(), checked));
    const files::StagedFile staged(store(), log);
    ASSERT_TRUE(staged.link(path("new").c_str()));
    EXPECT_FALSE(staged.replace(log.c_str(), checked));
    other << "other\n" << std::flush;
    EXPECT_EQ(shell("cat log"), "1\nother\n");
}

TEST_F(FileStore, ALineThatArrivesWhileTheReplayCopiesSurvives) {
    shell("echo header >log");
    const std::string lock = store().lockFor(path("log")).c_str();
    // The lock holds the replay just before its copy. /proc/locks marks a waiting process with "->".
    run(1, "LD_PRELOAD= flock " + lock + " sh -c 'touch .held; until grep -q -- \"->.*:$(stat -c %i " + lock +
               ") \" /proc/locks; do sleep 0.01; done; echo other >>log' &"
               "until test -e .held; do :; done; echo job >>log; wait");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("cat log log.stopline-replay"), "header\nother\nheader\njob\n");
}

TEST_F(FileStore, ARepeatedCleanUpSparesFilesThatCameLater) {
    shell("mkdir out data; echo old >out/1; echo mine >data/moved; echo mine >old; echo old >last");
    const std::string first = "rm -rf out *.tmp summary; mkdir out; echo 1 >out/1; sleep 0.02;";
    run(0, first);
    shell("echo mine | tee out/notes a.tmp summary shared; mv data old out");
    run(1, first + "echo 2 | tee last out/2; echo job >>shared");
    store().setFlag(files::Layer::ofRun(1).finished());
    EXPECT_EQ(publish(1).warnings.size(), 5U);
    EXPECT_EQ(shell("grep -r . * | LC_ALL=C sort"),
              "a.tmp:mine\nlast:2\nout/1:1\nout/2:2\nout/data/moved:mine\nout/notes:mine\nout/old:mine\n"
              "shared:job\nshared:mine\nsummary:mine\n");
}

TEST_F(FileStore, TheJobsOwnChmodDoesNotMakeADirectoryForeign) {
    const std::string first = "sleep 0.02; chmod 700 d;";
    compareWithPlainRun("mkdir d; echo old >d/result", first, first, first + "echo new >d/result");
}

TEST_F(FileStore, ALineThatTheJobRewritesThroughAnOpenFileSurvives) {
    const std::string rewrite =
        "/usr/bin/python3 -S -c \"import os; f = open('table', 'r+'); os.system('$other');"
        "text = f.read(); f.seek(0); f.truncate(); f.write(text + 'job'); f.close()\"";
    run(0, "echo header >table; other='echo other | LD_PRELOAD= tee -a table';" + rewrite);
    run(1, "echo header >table; other=:;" + rewrite);
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("cat table"), "header\nother\njob");
}

TEST_F(FileStore, AnOriginalThatOnlyAnEarlierRunRenamedComesBack) {
    shell("mkdir d; echo first >a; echo second >d/a");
    run(0, "mv a b; mv d e");
    run(1, "mkdir e; echo new | tee b e/a");
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("cat a b d/a e/a"), "first\nnew\nsecond\nnew\n");
}

TEST_F(FileStore, AHardLinkThatKeepsTheOldContentsIsReported) {
    run(0, "echo 1 | tee out own; ln own second");
    shell("ln out mine");
    run(1, "echo 22 | tee out own; ln own second");
    EXPECT_EQ(
        publish(1).warnings,
        std::vector{path("out") + " was replaced, but its other hard links keep the earlier contents."});
    EXPECT_EQ(shell("cat out mine own second"), "22\n1\n22\n22\n");
}

TEST_F(FileStore, APublishedFileThatIsMovedAwayIsNotOverwritten) {
    run(1, "echo 1 >out");
    m_lease->markFurthest(1);
    files::Publisher::publish(m_lease->ofRun(1), files::Publisher::Pass::Interim);
    shell("mv out mine");
    shell("echo 2 >out", m_lease->ofRun(1).settings());
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("cat mine out"), "1\n2\n");
}

TEST_F(FileStore, ARenamedFileOverTheLimitIsNotRemoved) {
    reset(4);
    shell("echo 123456 >big");
    run(0, "mv big second");
    run(1, "mv big second; mv second third");
    publish(1);
    EXPECT_EQ(shell("cat second"), "123456\n");
}

TEST_F(FileStore, PermissionsAndAclsSurvive) {
    shell("echo 0 >listed; chmod 600 listed; setfacl -m u:0:rw listed; mkdir team; setfacl -dm g:0:rwx,o::- "
          "team");
    run(0, "mkdir d; echo 1 | tee listed private team/old");
    shell("chmod 600 private; chmod 700 d");
    const std::string before = shell("getfacl -c d listed private team/old team/old");
    for (const std::uint64_t number : {1U, 2U}) {
        run(number, "mkdir d; echo 22 | tee listed private team/old team/new");
        EXPECT_EQ(publish(number).warnings, std::vector<std::string>());
        EXPECT_EQ(shell("getfacl -c d listed private team/old team/new; cat listed"), before + "22\n");
    }
}

TEST_F(FileStore, AFinishedRunKeepsItsFiles) {
    run(0, "echo 1 | tee same other");
    for (const auto& [number, standing] :
         {std::pair(1U, files::Standing::Repeats), {2U, files::Standing::Differs}}) {
        run(number, "echo 1 >same; echo 2 >other");
        m_lease->setStanding(number, standing);
        EXPECT_EQ(m_lease->endRun(number).warnings.size(), 1U);
        EXPECT_EQ(shell("grep . *"),
                  number == 1 ? "other:1\nsame:1\n" : "other:1\nother.stopline-replay:2\nsame:1\n");
    }
}

TEST_F(FileStore, DamageToTheWriteLogCostsOneRecord) {
    run(0, "for f in a b c d; do echo 1 >$f; done");
    const std::string log = shell("cat .stopline-files-*/writes/*");
    ASSERT_EQ(files::parseWriteLog(log).size(), 8U);
    for (std::size_t at = 0; at < log.size(); ++at) {
        std::string flipped = log;
        flipped[at] = static_cast<char>(~flipped[at]);
        EXPECT_EQ(files::parseWriteLog(flipped).size(), 7U);
        EXPECT_EQ(files::parseWriteLog(std::string(log).erase(at, 1)).size(), 7U);
    }
}

TEST_F(FileStore, AFinishedReplayRemovesFilesOfEarlierRunsOnly) {
    run(0, "echo 1 >out.1");
    shell("echo mine >notes");
    run(1, "echo 2 >out.2");
    store().setFlag(files::Layer::ofRun(1).finished());
    publish(1);
    EXPECT_EQ(shell("ls"), "notes\nout.2\n");
}

TEST_F(FileStore, TheLastLeasePublishesAndRemovesTheStore) {
    run(1, "echo new >out");
    m_lease->markFurthest(1);
    auto agent = files::StoreLease::join(m_lease->ofRun(1).settings());
    m_lease.reset();
    files::StoreLease::recoverAbandoned(path(""));
    EXPECT_EQ(shell("ls"), "");
    agent.reset();
    EXPECT_EQ(shell("ls -A; cat out"), "out\nnew\n");
}

/// MPICH's launcher kills the agents while they leave. The keeper or the next job then takes over.
TEST_F(FileStore, AnAgentCanBeKilledAtAnyCallOfItsCleanUp) {
    bool killed = true;
    for (int calls = 0; killed && !HasFailure(); ++calls) {
        SCOPED_TRACE(calls);
        reset();
        std::ofstream(path("kept")) << "old\n";
        std::ofstream(path("dropped")) << "old\n";
        run(1, "echo more >>kept; echo new >out; rm dropped");
        m_lease->markFurthest(1);
        const std::string root = m_lease->settings().root.c_str();
        killed = killLastAgentAfter(calls);
        calls % 2 == 0 ? files::StoreLease::recoverWhenUnused(root)
                       : files::StoreLease::recoverAbandoned(path(""));
        EXPECT_EQ(shell("ls -A; cat kept out"), "kept\nout\nold\nmore\nnew\n");
    }
}

TEST_F(FileStore, TheLastPassRemovesWhatAKilledOneHasStaged) {
    run(1, "echo new >out");
    m_lease->markFurthest(1);
    files::Publisher::publish(m_lease->ofRun(1), files::Publisher::Pass::Interim);
    shell("echo old >$(echo .stopline-files-*).new");
    m_lease.reset();
    EXPECT_EQ(shell("ls -A; cat out"), "out\nnew\n");
}

TEST_F(FileStore, EachHostHasItsOwnTemporaryFiles) {
    const QTemporaryDir local(QStringLiteral("/var/tmp/stopline-XXXXXX"));
    const std::string file = local.path().toStdString() + "/scratch";
    files::Settings remote = m_lease->ofRun(1).settings();
    remote.host.assign("node2");
    run(1, "echo 1 >shared");
    shell("echo 2 >>shared; echo remote >" + file, remote);
    EXPECT_EQ(shell("test ! -e " + file + "; cat shared", m_lease->ofRun(1).settings()), "1\n2\n");
    m_lease->markFurthest(1);
    files::StoreLease::join(remote).reset(); // that host's agent leaves
    EXPECT_TRUE(publish(1).complete);
    EXPECT_EQ(shell("cat shared " + file), "1\n2\nremote\n");
}

class SharedFileStore : public FileStore {
  protected:
    std::string onOtherHost(const std::string& command) const {
        EXPECT_TRUE(m_lease->beginRun(0));
        files::Settings settings = store().settings();
        settings.host.assign("node2");
        return shell(command, settings);
    }
    void trace(const std::string& command) const {
        onOtherHost("LD_PRELOAD= strace -E LD_PRELOAD=$LD_PRELOAD -f -y -o calls sh -c '" + command + "'");
    }
    [[nodiscard]] int calls(const std::string& pattern) const {
        return std::stoi(shell("grep -E '" + pattern + "' calls | wc -l"));
    }
};

TEST_F(SharedFileStore, WritesToAnOpenFileShareOneOpenOfTheLog) {
    const std::string appends = "for i in $(seq 100); do echo $i; done >>out";
    trace(appends);
    EXPECT_EQ(calls("openat.*/writes/"), 1);
    EXPECT_EQ(calls("stat.*/writes/|/writes/.*SEEK_END"), 1);
    EXPECT_EQ(calls(" write.*/writes/"), 200);
    EXPECT_EQ(calls(" fstat.*/out>"), 201);
    run(1, appends + "; echo more >>out");
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("cat out"), shell("seq 100; echo more"));
}

TEST_F(SharedFileStore, OnlyTheFirstReaderOfAnInputCreatesItsEntry) {
    shell("echo 1 | tee first input");
    trace("cat first; for i in 1 2 3 4 5 6 7 8; do cat input; done");
    EXPECT_EQ(calls(" (sym)?linkat.*/input\""), 1);
    EXPECT_EQ(calls("/inputs/.*/input\""), 9);
}

TEST_F(SharedFileStore, AKilledWriterLosesNoRecord) {
    onOtherHost("sh -c 'exec >>out; echo 1; echo 2; kill -9 $$' || true");
    run(1, "echo 3 >>out");
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("cat out"), "3\n");
}

TEST_F(SharedFileStore, AnotherProgramsLineBetweenTwoWritesIsKept) {
    onOtherHost("exec >>out; echo 1; LD_PRELOAD= /bin/echo mine; echo 2");
    run(1, "seq 3 >>out");
    EXPECT_EQ(publish(1).warnings.size(), 1U);
    EXPECT_EQ(shell("cat out out.stopline-replay"), "1\nmine\n2\n1\n2\n3\n");
}

TEST_F(SharedFileStore, TheProgramCanUseEveryDescriptor) {
    std::ofstream(path("program.py")) << R"(
import ctypes, os
out, other = (os.open(name, os.O_WRONLY | os.O_CREAT | os.O_APPEND) for name in ("out", "other"))
os.write(out, b"a")
ctypes.CDLL(None).syscall()" << SYS_dup3
                                      << R"(, other, 255, 0)
os.write(out, b"b")
os.write(255, b"c")
os.close(255)
os.write(out, b"d")
while os.open("/dev/null", os.O_RDONLY) < 255:
    pass
os.closerange(other, 256)
os.write(out, b"e")
print(os.path.exists("/proc/self/fd/255"))
os.close(out)
print(os.path.exists("/proc/self/fd/255"))
)";
    EXPECT_EQ(onOtherHost("ulimit -n 256; /usr/bin/python3 -BS program.py; cat out other"),
              "True\nFalse\nabdec");
}

TEST_F(FileStore, ALocalFileWithTheSameInodeNumberIsAnotherFile) {
    run(0, "echo first >>out");
    files::FileState local = files::FileState::of(path("out").c_str());
    local.size = 1;
    ASSERT_TRUE(files::appendToWriteLog(store(), files::WriteRecord::of(files::WriteRecord::Kind::Created,
                                                                        local, files::hostKey("node2"),
                                                                        files::realTimeNs())));
    run(1, "echo first >>out; echo second >>out");
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("cat out"), "first\nsecond\n");
}

TEST_F(FileStore, WritesThatBeginInTheSameNanosecondBothCount) {
    const std::int64_t beginNs = files::realTimeNs();
    run(0, ": >>out");
    const files::FileState empty = files::FileState::of(path("out").c_str());
    shell("printf ab >>out");
    const auto logOneByte = [&] {
        auto record = files::WriteRecord::of(files::WriteRecord::Kind::Begun, empty, 0, beginNs);
        record.appends = 1;
        record.bytes = 1;
        record.end(files::FileState::of(path("out").c_str()));
        EXPECT_TRUE(files::appendToWriteLog(store(), record));
    };
    logOneByte();
    std::async(std::launch::async, logOneByte).get();
    run(1, "printf abc >>out");
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("cat out"), "abc");
}

/// One descriptor stays open, while the file is opened again and again until it has been published.
TEST_F(FileStore, PublishingBesideAnOpenLosesNoWrite) {
    constexpr int kFiles = 250;
    ASSERT_TRUE(m_lease->beginRun(1));
    m_lease->markFurthest(1);
    const std::string program = "for f in $(seq " + std::to_string(kFiles) +
                                "); do exec 3>>$f; printf a >&3; "
                                "until test -e .seen$f; do : >>$f; done; printf b >&3; printf c >>$f; done";
    auto job = std::async(std::launch::async, [&] { shell(program, m_lease->ofRun(1).settings()); });
    for (int next = 1; job.wait_for(std::chrono::seconds(0)) != std::future_status::ready;) {
        files::Publisher::publish(m_lease->ofRun(1), files::Publisher::Pass::Interim);
        if (std::filesystem::exists(path(std::to_string(next)))) {
            std::ofstream(path(".seen" + std::to_string(next++))).close();
        }
    }
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("grep -Lx abc [0-9]* || true"), "");
}

TEST_F(FileStore, RanksThatAppendTogetherArePublishedWhole) {
    const auto ranks = [](const std::string& steps) {
        return "for r in 1 2 3 4; do for f in $(seq 200); do for s in " + steps +
               "; do printf x >>$f; done; done & done; wait";
    };
    run(0, ranks("1 2 3"));
    ASSERT_TRUE(m_lease->beginRun(1));
    m_lease->markFurthest(1);
    auto job = std::async(std::launch::async, [&] { shell(ranks("1 2 3 4"), m_lease->ofRun(1).settings()); });
    while (job.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
        files::Publisher::publish(m_lease->ofRun(1), files::Publisher::Pass::Interim);
    }
    EXPECT_EQ(publish(1).warnings, std::vector<std::string>());
    EXPECT_EQ(shell("grep -Lx 'x\\{16\\}' [0-9]* || true"), "");
}

TEST_F(FileStore, AReplayRunsAndLoadsTheProgramsThatItHasWritten) {
    const std::string first = "echo 'echo old' >tool; chmod +x tool;";
    const std::string whole = first + R"py(printf '#!/bin/sh\necho new $1\n' >tool; env ./tool execvp
        echo 'int f(void) { return 42; }' | cc -shared -xc - -o made.so
        /usr/bin/python3 -uS -c "if True:
            import ctypes, os
            os.waitpid(os.posix_spawn('./tool', ['tool', 'spawn'], {}), 0)
            os.waitpid(os.posix_spawnp('./tool', ['tool', 'spawnp'], {}), 0)
            print(ctypes.CDLL('./made.so').f())
            os.remove('gone.so')
            try: ctypes.CDLL('./gone.so')
            except OSError as error: print('No such file' in str(error))
            libc = ctypes.CDLL(None)
            for name in ('execl', 'execlp', 'execle'):
                if os.fork() == 0: libc[name](b'./tool', b'tool', name.encode(), None, None)
                os.wait()")py";
    compareWithPlainRun("echo 'int g;' | cc -shared -xc - -o gone.so", first, first, whole);
}

TEST_F(FileStore, AnArchiveRestoresSmallAndLargeOriginals) {
    shell("echo 1 >small; seq 1500000 >large");
    const std::string command = "cksum small large; echo 2 | tee small large";
    const std::string output = run(0, command);
    const QString recording = QString::fromStdString(path("run.stopline"));
    const QByteArray archive = replay::packJournal(store(), recording);
    EXPECT_LT(archive.size(), 2000);
    m_lease = files::StoreLease::create(path(""), files::kDefaultCopyLimit);
    replay::unpackJournal(archive, recording, store());
    EXPECT_EQ(run(1, command), output);
    const QString second = QString::fromStdString(path("second.stopline"));
    const QByteArray repacked = replay::packJournal(store(), second);
    replay::removeLargeOriginals(recording);
    EXPECT_TRUE(replay::checkFiles(store()).unprotected.value(0).contains(u"/large is not protected"));
    m_lease = files::StoreLease::create(path(""), files::kDefaultCopyLimit);
    replay::unpackJournal(repacked, second, store());
    EXPECT_EQ(run(1, command), output);
}

TEST_F(FileStore, DamagedArchivesChangeNothingOutsideTheStore) {
    shell("echo 1 >a");
    run(0, "cat a; echo 2 >a; mkdir d; echo 3 >d/b");
    const QString recording = QString::fromStdString(path("run.stopline"));
    const QByteArray archive = replay::packJournal(store(), recording);
    const std::string before = tree();
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): the test must repeat
    int incomplete = 0;
    for (int round = 0; round < 200; ++round) {
        QByteArray damaged = archive;
        damaged[static_cast<qsizetype>(random()) % damaged.size()] = static_cast<char>(random());
        m_lease = files::StoreLease::create(path(""), files::kDefaultCopyLimit);
        replay::unpackJournal(damaged, recording, store());
        incomplete += replay::checkFiles(store()).unprotected.isEmpty() ? 0 : 1;
    }
    EXPECT_GT(incomplete, 20);
    EXPECT_EQ(tree(), before);
}

TEST(RunProgress, ARunIsFurtherOnlyIfNoRankIsBehind) {
    replay::RunProgress first;
    first.note(0, 10, true);
    first.note(1, 8, false);
    replay::RunProgress second;
    second.note(0, 10, false);
    second.note(1, 20, false);
    EXPECT_FALSE(second.passes(first));
    second.note(0, 10, true);
    EXPECT_TRUE(second.passes(first));
    EXPECT_FALSE(first.passes(first));
    replay::RunProgress third = first; // rank 1 may stand before a write that it had made in the first run
    third.note(0, 30, false);
    EXPECT_FALSE(third.passes(first));
}

} // namespace
