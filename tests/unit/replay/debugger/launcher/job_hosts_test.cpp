#include "replay/debugger/launcher/job_hosts.h"

#include <QTemporaryDir>
#include <gtest/gtest.h>

#include <fstream>
#include <random>

namespace stopline::agent {
namespace {

class JobHosts : public testing::Test {
  protected:
    static LauncherCommand command(const char* line) {
        const QStringList words = QString::fromUtf8(line).split(u' ');
        return parseCommand(words, words[0] == u"srun" ? LauncherKind::Srun : LauncherKind::OpenMpi4).value();
    }
    static QProcessEnvironment with(const char* name, const char* value) {
        QProcessEnvironment environment;
        environment.insert(QString::fromUtf8(name), QString::fromUtf8(value));
        return environment;
    }
    static std::string forwarded(const char* line, const QProcessEnvironment& environment = {}) {
        return withAgent(forwarding(command(line), {QStringLiteral("V")}, environment),
                         QStringLiteral("agent"))
            .join(u' ')
            .toStdString();
    }
    bool others(const char* line, const QProcessEnvironment& environment = {}) {
        return usesOtherHosts(command(line), environment, m_folder.path());
    }
    void writeHosts(const std::string& text) {
        std::ofstream(m_folder.path().toStdString() + "/hosts") << text;
    }

  private:
    QTemporaryDir m_folder;
};

TEST_F(JobHosts, LocalJobsStayLocal) {
    writeHosts("# node7\r\nlocalhost slots=4 max-slots = 8\r\n127.0.0.1:2\n");
    EXPECT_FALSE(others("mpirun -n 2 app"));
    EXPECT_FALSE(others("mpirun --host localhost:4 app"));
    EXPECT_FALSE(others("mpirun --hostfile hosts app", with("PBS_NODEFILE", "hosts")));
    EXPECT_FALSE(
        others("srun -N 1 app", with("SLURM_JOB_NODELIST", qPrintable(QSysInfo::machineHostName()))));
}

TEST_F(JobHosts, OptionsAndAllocationsNameOtherHosts) {
    writeHosts("localhost\nother7 slots=4\n");
    EXPECT_TRUE(others("mpirun --host localhost,other7:2 app"));
    EXPECT_TRUE(others("mpirun --hostfile hosts app"));
    EXPECT_TRUE(others("srun app"));
    EXPECT_TRUE(others("mpirun app", with("SLURM_JOB_NODELIST", "other[1-2]")));
    EXPECT_TRUE(others("mpirun app", with("PBS_NODEFILE", "hosts")));
    EXPECT_TRUE(others("mpirun app", with("LSB_MCPU_HOSTS", "localhost 4 other7 4")));
}

TEST_F(JobHosts, RandomLinesHideNoHost) {
    for (unsigned seed = 1; seed < 200; ++seed) {
        std::minstd_rand random(seed);
        std::string noise(random() % 80, ' ');
        std::ranges::generate(noise, [&] { return static_cast<char>(random()); });
        writeHosts("other7 slots=1\n" + noise);
        ASSERT_TRUE(others("mpirun --hostfile hosts app")) << seed;
    }
}

TEST_F(JobHosts, VariablesAreForwardedByName) {
    EXPECT_EQ(kindFromVersion(QStringLiteral("mpiexec (OpenRTE) 4.1.4")), LauncherKind::OpenMpi4);
    EXPECT_EQ(forwarded("mpiexec app"), "mpiexec -x V -x STOPLINE_CONNECT -x STOPLINE_TOKEN agent app");
    EXPECT_EQ(forwarded("mpirun app", with("OMPI_MCA_mca_base_env_list", "A")),
              "mpirun --mca mca_base_env_list A;V;STOPLINE_CONNECT;STOPLINE_TOKEN agent app");
    const std::string listed = "srun --export=V,STOPLINE_CONNECT,STOPLINE_TOKEN agent app";
    EXPECT_EQ(forwarded("srun --export none app", with("SLURM_EXPORT_ENV", "ALL")), listed);
    EXPECT_EQ(forwarded("srun app", with("SLURM_EXPORT_ENV", "NONE")), listed);
    EXPECT_EQ(forwarded("srun app"), "srun agent app");
}

} // namespace
} // namespace stopline::agent
