// Seeded sessions that mix the file operations of two ranks with an outside writer, rollbacks, a full disk
// and kills. Every write is a line of its own, so a lost write is a missing line. A plain run is the model.
#include "tracelib/files/store_lease.h"

#include <QProcess>
#include <QTemporaryDir>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <random>
#include <sys/wait.h>
#include <thread>

namespace {

using namespace stopline;
namespace fs = std::filesystem;
using Tree = std::map<std::string, std::string>;

/// Lines have one length, so that an update in place replaces whole lines.
std::string lineOf(char author, std::size_t number) {
    return author + std::to_string(1000 + number);
}

std::set<std::string> linesBy(char author, const Tree& tree) {
    std::set<std::string> lines;
    for (const auto& file : tree) {
        std::istringstream text(file.second);
        for (std::string line; std::getline(text, line);) {
            if (const std::size_t start = line.find(author); start != std::string::npos) {
                lines.insert(line.substr(start));
            }
        }
    }
    return lines;
}

class Directory {
  public:
    explicit Directory(const QString& parent = QDir::tempPath())
        : m_folder(parent + QStringLiteral("/model")) {
        std::ofstream(path() / "a") << lineOf('+', 1) << "\n";
        std::ofstream(path() / "b") << lineOf('+', 2) << "\n" << lineOf('+', 3) << "\n";
    }
    [[nodiscard]] fs::path path() const { return fs::canonical(m_folder.path().toStdString()); }
    [[nodiscard]] Tree tree() const {
        Tree tree;
        for (const fs::directory_entry& entry : fs::directory_iterator(path())) {
            if (const std::string name = entry.path().filename(); !name.starts_with('.')) {
                std::getline(std::ifstream(entry.path()), tree[name], '\1');
            }
        }
        return tree;
    }

  private:
    QTemporaryDir m_folder;
};

class Ranks {
  public:
    Ranks(const Directory& directory, const std::optional<files::Settings>& settings) {
        for (QProcess& rank : m_ranks) {
            if (settings) {
                rank.setEnvironment(
                    {QStringLiteral("LD_PRELOAD=" STOPLINE_PRELOAD),
                     QStringLiteral("STOPLINE_FILES=") + QString::fromUtf8(settings->encode().c_str())});
            }
            rank.setWorkingDirectory(QString::fromStdString(directory.path()));
            rank.start(QStringLiteral(FILE_ACTOR), QStringList());
        }
    }
    void perform(std::size_t rank, const std::string& command) {
        m_ranks.at(rank).write((command + "\n").c_str());
        EXPECT_TRUE(m_ranks.at(rank).waitForReadyRead()) << command;
        m_ranks.at(rank).readAll();
    }
    void end(bool byThemselves) {
        for (QProcess& rank : m_ranks) {
            byThemselves ? rank.closeWriteChannel() : rank.kill();
            EXPECT_TRUE(rank.waitForFinished());
        }
    }

  private:
    std::array<QProcess, 2> m_ranks;
};

class ModelSession {
  public:
    explicit ModelSession(unsigned seed) : m_seed(seed), m_random(seed), m_hasOutsider(seed % 3 != 0) {}

    void play() {
        for (std::uint64_t run = 0; run < 5 && !testing::Test::HasFailure(); ++run) {
            execute(run, run >= 3 ? kSteps : 1 + below(kSteps - 1));
            interfere();
        }
    }
    [[nodiscard]] std::string story() const { return m_story.str(); }

  private:
    static constexpr std::size_t kSteps = 40;
    static constexpr char kOutsider = '!';

    std::size_t below(std::size_t limit) { return m_random() % limit; }

    /// Each run writes other bytes, so that no version can pass for another.
    [[nodiscard]] std::string command(std::size_t step, char author) const {
        std::mt19937 draw(m_seed * kSteps + step);
        const std::string name(1, "abcd"[draw() % 4]);
        const std::string other(1, "abcd"[draw() % 4]);
        const std::string line = lineOf(author, step);
        const std::vector<std::string> commands{"open " + name + " a",        "open " + name + " a",
                                                "open " + name + " w",        "open " + name + " r+",
                                                "write " + line + " 1",       "write " + line + " 1",
                                                "write " + line + " 2",       "write " + line + " 12",
                                                "buffer " + line + " -",      "close - -",
                                                "copy " + name + " " + other, "rename " + name + " " + other,
                                                "remove " + name + " -"};
        return commands[draw() % (step < 2 ? 4 : commands.size())];
    }

    /// Appends to a file of the job, edits it in place, saves a new version over it, or moves it away.
    void interfere() {
        const fs::path file = m_real.path() / std::string(1, "abcd"[below(4)]);
        if (!m_hasOutsider || !m_lease->ofRun(0).has(files::kOriginals, file.native())) {
            return;
        }
        // A change that follows a burst of the job's writes sooner cannot be told from them.
        std::this_thread::sleep_for(std::chrono::milliseconds(30));
        const std::string line = lineOf(kOutsider, ++m_interferences) + "\n";
        const std::size_t kind = fs::exists(file) ? below(5) : 0;
        m_story << "outsider " << kind << " " << file.filename() << " " << line;
        if (kind <= 2) {
            std::fstream(file, kind == 2 ? std::ios::in | std::ios::out : std::ios::app) << line;
        } else if (kind == 3) {
            std::ofstream(m_real.path() / ".edit") << m_real.tree()[file.filename()] << line;
            fs::rename(m_real.path() / ".edit", file);
        } else {
            fs::rename(file, m_real.path() / lineOf('m', m_interferences));
        }
    }

    /// Fills a small file system if there is one. Otherwise a file size limit makes the ranks' writes fail.
    void setDiskFull(Ranks& ranks, bool full) {
        m_story << "disk full: " << full << "\n";
        if (m_smallDisk.isEmpty()) {
            ranks.perform(0, full ? "disk full -" : "disk free -");
            ranks.perform(1, full ? "disk full -" : "disk free -");
            return;
        }
        for (std::ofstream filler(m_real.path() / ".filler"); full && filler;) {
            filler << std::string(4096, '-') << std::flush;
        }
    }

    template <typename Action>
    void expectOutsidersLinesSurvive(Action action) {
        const Tree before = m_real.tree();
        action();
        const std::set<std::string> after = linesBy(kOutsider, m_real.tree());
        for (const std::string& line : linesBy(kOutsider, before)) {
            EXPECT_TRUE(after.contains(line)) << line << " is lost from " << testing::PrintToString(before);
        }
    }

    void killWhilePublishing(std::uint64_t run) {
        const pid_t debugger = fork();
        if (debugger == 0) {
            m_lease->endRun(run);
            _exit(0);
        }
        ASSERT_GT(debugger, 0);
        std::this_thread::sleep_for(std::chrono::microseconds(below(3000)));
        kill(debugger, SIGKILL);
        waitpid(debugger, nullptr, 0);
    }

    void execute(std::uint64_t run, std::size_t steps) {
        m_story << "run " << run << "\n";
        const auto author = static_cast<char>('A' + run);
        const files::Store store = m_lease->ofRun(run);
        ASSERT_TRUE(m_lease->beginRun(run));
        const Directory plain;
        Ranks model(plain, std::nullopt);
        Ranks ranks(m_real, store.settings());
        const std::size_t fullAt = run != 0 && below(3) == 0 ? below(m_furthest) : kSteps;
        const auto intact = [&] { return store.flag(files::Layer::ofRun(run).intact()); };
        bool disturbed = false; // the outsider may have overwritten this run's lines
        Tree untouched = m_real.tree();
        for (std::size_t step = 0; step < steps; ++step) {
            m_story << "rank " << step % 2 << ": " << command(step, author) << "\n";
            model.perform(step % 2, command(step, author));
            if (step == fullAt) {
                setDiskFull(ranks, true);
            }
            ranks.perform(step % 2, command(step, author));
            if (step == fullAt) {
                setDiskFull(ranks, false);
            }
            if (run != 0 && step >= m_furthest) {
                m_lease->markFurthest(run);
                if (below(4) == 0) {
                    m_story << "publish\n";
                    expectOutsidersLinesSurvive(
                        [&] { files::Publisher::publish(store, files::Publisher::Pass::Interim); });
                }
            }
            if (step < m_furthest || !intact()) {
                EXPECT_EQ(m_real.tree(), untouched);
            }
            if (below(20) == 0) {
                interfere();
                untouched = m_real.tree();
                disturbed = disturbed || step >= m_furthest;
            }
        }
        model.end(steps == kSteps);
        ranks.end(steps == kSteps);
        const bool publishes = steps > m_furthest && intact();
        if (run != 0) {
            endReplay(run, steps == kSteps);
        }
        if (!publishes) {
            EXPECT_EQ(m_real.tree(), untouched);
            return;
        }
        m_furthest = steps;
        if (!m_hasOutsider) {
            EXPECT_EQ(m_real.tree(), plain.tree());
        } else if (!disturbed) {
            EXPECT_TRUE(std::ranges::includes(linesBy(author, m_real.tree()), linesBy(author, plain.tree())))
                << testing::PrintToString(m_real.tree()) << "\n"
                << testing::PrintToString(plain.tree());
        }
    }

    void endReplay(std::uint64_t run, bool finished) {
        if (finished) {
            m_lease->ofRun(run).setFlag(files::Layer::ofRun(run).finished());
            m_lease->setStanding(run,
                                 m_furthest == kSteps ? files::Standing::Repeats : files::Standing::Furthest);
        }
        if (below(3) == 0) {
            m_story << "kill\n";
            expectOutsidersLinesSurvive([&] { killWhilePublishing(run); });
        }
        expectOutsidersLinesSurvive(
            [&] { m_story << testing::PrintToString(m_lease->endRun(run).warnings) << "\n"; });
    }

    unsigned m_seed;
    std::mt19937 m_random;
    bool m_hasOutsider;
    QString m_smallDisk = qEnvironmentVariable("STOPLINE_TEST_SMALL_DISK");
    Directory m_real{m_smallDisk.isEmpty() ? QDir::tempPath() : m_smallDisk};
    std::unique_ptr<files::StoreLease> m_lease =
        files::StoreLease::create(m_real.path(), files::kDefaultCopyLimit);
    std::size_t m_furthest = 0; ///< steps of the run whose files are the real ones
    std::size_t m_interferences = 0;
    std::ostringstream m_story;
};

TEST(PublishingModel, NoContentsAreLost) {
    const int first = qEnvironmentVariableIntValue("STOPLINE_TEST_FIRST_SEED");
    const int seeds = std::max(18, qEnvironmentVariableIntValue("STOPLINE_TEST_SEEDS"));
    for (int seed = first; seed < first + seeds; ++seed) {
        ModelSession session(static_cast<unsigned>(seed));
        session.play();
        ASSERT_FALSE(HasFailure()) << "seed " << seed << "\n" << session.story();
    }
}

} // namespace
