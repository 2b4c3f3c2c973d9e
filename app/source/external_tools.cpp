#include "app/source/external_tools.h"

#include "app/widgets/theme.h"

#include <QDir>
#include <QFileInfo>
#include <QGridLayout>
#include <QInputDialog>
#include <QLineEdit>
#include <QPushButton>
#include <QRegularExpression>
#include <QScrollBar>
#include <QSettings>
#include <QTextBrowser>
#include <QTextCursor>

#include <csignal>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

QStringList editorCommand(const QString& editor, const QString& file, int line) {
    QStringList words = QProcess::splitCommand(editor);
    if (!words.isEmpty() && !editor.contains(u"%f")) {
        const QString name = QFileInfo(words.first()).fileName();
        if (name == u"code" || name == u"codium") {
            words << u"-g"_s << u"%f:%l"_s;
        } else if (name == u"kate" || name == u"clion") {
            words << u"--line"_s << u"%l"_s << u"%f"_s;
        } else if (name == u"xdg-open") {
            words << u"%f"_s;
        } else {
            words << u"+%l"_s << u"%f"_s;
        }
    }
    return words.replaceInStrings(u"%l"_s, QString::number(line)).replaceInStrings(u"%f"_s, file);
}

void openInEditor(const QString& file, int line, QWidget* parent) {
    static constexpr auto kKey = "window/editor";
    const auto starts = [file, line](const QString& editor) {
        const QStringList words = editorCommand(editor, file, line);
        return !words.isEmpty() && QProcess::startDetached(words.first(), words.mid(1));
    };
    const QString stored = QSettings().value(kKey).toString();
    if (starts(qEnvironmentVariable("STOPLINE_EDITOR")) || starts(stored)) {
        return;
    }
    auto* dialog = new QInputDialog(parent);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(QObject::tr("Open in editor"));
    dialog->setLabelText((stored.isEmpty() ? QString() : QObject::tr("That command cannot be started.\n")) +
                         QObject::tr("Your editor, such as code, emacs or xterm -e vim:"));
    dialog->setTextValue(stored.isEmpty() ? u"xdg-open"_s : stored);
    QObject::connect(
        dialog, &QInputDialog::textValueSelected, parent,
        [file, line, parent](const QString& editor) {
            QSettings().setValue(kKey, editor);
            openInEditor(file, line, parent);
        },
        Qt::QueuedConnection);
    dialog->open();
}

BuildDialog::BuildDialog(const QString& directory, QWidget* parent)
    : QDialog(parent), m_output(new QTextBrowser(this)) {
    setObjectName(u"buildDialog"_s);
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Build in %1").arg(directory));
    resize(720, 360);
    const QString key = u"build"_s + directory;
    auto* command = new QLineEdit(QSettings().value(key, u"make"_s).toString(), this);
    auto* start = new QPushButton(tr("Build and restart"), this);
    m_output->setOpenLinks(false);
    m_output->setFont(fixedFont());
    m_output->document()->setMaximumBlockCount(10'000);
    connect(m_output, &QTextBrowser::anchorClicked, this,
            [this](const QUrl& link) { openInEditor(link.toLocalFile(), link.fragment().toInt(), this); });
    auto* grid = new QGridLayout(this);
    grid->addWidget(command, 0, 0);
    grid->addWidget(start, 0, 1);
    grid->addWidget(m_output, 1, 0, 1, 2);

    m_process.setWorkingDirectory(directory);
    m_process.setProcessChannelMode(QProcess::MergedChannels);
    m_process.setStandardInputFile(QProcess::nullDevice());
    m_process.setChildProcessModifier([] { ::setpgid(0, 0); });
    connect(start, &QPushButton::clicked, this, [this, key, command, directory] {
        QSettings().setValue(key, command->text());
        m_output->clear();
        m_directory = directory;
        m_process.start(u"/bin/sh"_s, {u"-c"_s, command->text()});
    });
    connect(&m_process, &QProcess::stateChanged, this,
            [start](QProcess::ProcessState state) { start->setEnabled(state == QProcess::NotRunning); });
    connect(&m_process, &QProcess::readyRead, this, [this] { showOutput(false); });
    connect(&m_process, &QProcess::errorOccurred, this, [this] { addLine(m_process.errorString()); });
    connect(&m_process, &QProcess::finished, this, [this](int code, QProcess::ExitStatus status) {
        showOutput(true);
        if (code == 0 && status == QProcess::NormalExit) {
            accept();
        } else {
            addLine(tr("The build has failed with code %1.").arg(code));
        }
    });
}

void BuildDialog::showOutput(bool hasEnded) {
    while (m_process.canReadLine() || (hasEnded && m_process.bytesAvailable() > 0)) {
        addLine(QString::fromLocal8Bit(m_process.readLine()).remove(u'\n'));
    }
}

void BuildDialog::addLine(const QString& line) {
    static const QRegularExpression kEntering(uR"(^\S+: Entering directory [`'](.*)'$)"_s);
    static const QRegularExpression kPlace(uR"(^([^:]+):(\d+)(:\d+)?(?=:))"_s);
    const QDir base(m_process.workingDirectory());
    if (const auto entering = kEntering.match(line); entering.hasMatch()) {
        m_directory = base.filePath(entering.captured(1));
    }
    QTextCursor cursor(m_output->document());
    cursor.movePosition(QTextCursor::End);
    const auto place = kPlace.match(line);
    qsizetype linked = 0;
    for (const QDir& directory : {QDir(m_directory), base}) {
        if (const QFileInfo file(directory, place.captured(1));
            linked == 0 && place.hasMatch() && file.isFile()) {
            QUrl target = QUrl::fromLocalFile(file.absoluteFilePath());
            target.setFragment(place.captured(2));
            QTextCharFormat link;
            link.setAnchor(true);
            link.setAnchorHref(target.toString(QUrl::FullyEncoded));
            link.setForeground(palette().link());
            link.setFontUnderline(true);
            cursor.insertText(place.captured(), link);
            linked = place.capturedLength();
        }
    }
    cursor.insertText(line.mid(linked) + u'\n', QTextCharFormat());
    m_output->verticalScrollBar()->triggerAction(QScrollBar::SliderToMaximum);
}

BuildDialog::~BuildDialog() {
    m_process.disconnect(this);
    if (const auto group = pid_t(m_process.processId()); group > 0) {
        ::kill(-group, SIGTERM);
        m_process.waitForFinished(200);
    }
}

} // namespace stopline::app
