#include "app/demos/demo_build.h"

#include <QDir>
#include <QStandardPaths>
#include <QTimer>

// The linker takes the resources from their library only if they are named, outside any namespace.
static void linkDemoFiles() {
    Q_INIT_RESOURCE(demos);
}

namespace stopline::app {

using namespace Qt::StringLiterals;

DemoBuild::DemoBuild(Demo demo, const QString& directory, QObject* parent, Done done)
    : QObject(parent), m_demo(std::move(demo)), m_done(std::move(done)) {
    m_compiler.setProcessChannelMode(QProcess::MergedChannels);
    m_compiler.setStandardInputFile(QProcess::nullDevice());
    connect(&m_compiler, &QProcess::errorOccurred, this, [this](QProcess::ProcessError error) {
        if (error == QProcess::FailedToStart) {
            fail(m_compiler.errorString());
        }
    });
    connect(&m_compiler, &QProcess::finished, this, [this](int code, QProcess::ExitStatus status) {
        if (code == 0 && status == QProcess::NormalExit) {
            compileNext();
        } else {
            fail(QString::fromUtf8(m_compiler.readAll()).trimmed());
        }
    });
    QTimer::singleShot(0, this, [this, directory] {
        Status prepared = planCommands();
        if (prepared) {
            prepared = copyFiles(directory);
        }
        if (prepared) {
            compileNext();
        } else {
            m_done(prepared.error());
        }
    });
}

DemoBuild::~DemoBuild() {
    m_compiler.disconnect(this);
    m_compiler.close();
}

QStringList DemoBuild::commandLines() const {
    QStringList lines;
    for (const QStringList& words : m_commands) {
        lines << words.join(u' ');
    }
    return lines;
}

Status DemoBuild::planCommands() {
    if (m_demo.isScript()) {
        return Unit{};
    }
    const QString variable = m_demo.isFortran() ? u"MPIFORT"_s : u"MPICC"_s;
    const QStringList usual =
        m_demo.isFortran() ? QStringList{u"mpifort"_s, u"mpif90"_s} : QStringList{u"mpicc"_s};
    QStringList compiler = QProcess::splitCommand(qEnvironmentVariable(qPrintable(variable)));
    for (const QString& name : usual) {
        if (compiler.isEmpty() && !QStandardPaths::findExecutable(name).isEmpty()) {
            compiler << name;
        }
    }
    if (compiler.isEmpty()) {
        return Error{ErrorCode::Unavailable,
                     u"%1 is not in PATH. Load your MPI's module, or set %2 to its compiler."_s.arg(
                         usual.first(), variable)};
    }
    const auto plan = [&](const QString& program, const QStringList& options) {
        m_commands << compiler + QStringList{u"-g"_s, u"-O0"_s} + options +
                          QStringList{m_demo.files.first(), u"-o"_s, program, u"-lm"_s};
    };
    plan(m_demo.name, {});
    if (m_demo.hasOldVersion) {
        plan(m_demo.name + u"_old"_s, {u"-DOLD"_s});
    }
    return Unit{};
}

Status DemoBuild::copyFiles(const QString& directory) {
    linkDemoFiles();
    const QDir parent(directory);
    QString name = u"stopline-"_s + m_demo.name;
    for (int number = 2; parent.exists(name); ++number) {
        name = u"stopline-%1-%2"_s.arg(m_demo.name).arg(number);
    }
    m_folder = parent.absoluteFilePath(name);
    if (!parent.mkdir(name)) {
        return Error{
            ErrorCode::Unavailable,
            u"%1 cannot be created. Start Stopline in a directory in which you can write."_s.arg(m_folder)};
    }
    for (const QString& file : std::as_const(m_demo.files)) {
        QFile source(u":/demo/"_s + file);
        QFile copy(m_folder + u'/' + file); // QFile::copy() would make it read-only, as the resource is
        if (!source.open(QIODevice::ReadOnly) || !copy.open(QIODevice::WriteOnly) ||
            copy.write(source.readAll()) < 0 || !copy.flush()) {
            return Error{ErrorCode::Unavailable,
                         u"%1 cannot be written: %2."_s.arg(copy.fileName(), copy.errorString())};
        }
    }
    return Unit{};
}

void DemoBuild::compileNext() {
    if (m_started == m_commands.size()) {
        m_done(m_folder);
        return;
    }
    const QStringList words = m_commands.at(m_started++);
    m_compiler.setWorkingDirectory(m_folder);
    m_compiler.start(words.first(), words.mid(1));
}

void DemoBuild::fail(const QString& problem) {
    m_done(Error{ErrorCode::Unavailable,
                 u"`%1` has failed in %2. MPICC and MPIFORT choose other compilers.\n%3"_s.arg(
                     commandLines().at(m_started - 1), m_folder, problem)});
}

} // namespace stopline::app
