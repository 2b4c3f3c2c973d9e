#include "app/window/external_dialog.h"

#include "app/cli/command_line.h"
#include "app/window/launch_memory.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_tree.h"
#include "tracelib/format/process_stat.h"

#include <QFileDialog>
#include <QFormLayout>
#include <QListWidget>
#include <QPushButton>
#include <QThread>
#include <QToolButton>

#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The start of a process's command line. It is empty if the process has ended.
QString commandLineOf(pid_t pid) {
    constexpr std::size_t kMostBytes = 300;
    std::string line;
    for (const std::string& word : process::argumentsOf(pid)) {
        line += word + ' ';
    }
    return QString::fromLocal8Bit(line.substr(0, kMostBytes).c_str()).trimmed();
}

QString processNameOf(pid_t pid) {
    return QString::fromLocal8Bit(std::string(trace::statOfProcess(pid).name()).c_str()).trimmed();
}

} // namespace

ExternalDialog::ExternalDialog(Kind kind, QWidget* parent) : QDialog(parent), m_kind(kind) {
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(kind == Kind::Attach ? tr("Attach to a running job") : tr("Open core files"));
    m_words->setObjectName(u"externalWords"_s);
    m_status->setObjectName(u"externalStatus"_s);
    m_status->setTextFormat(Qt::PlainText);
    m_status->setWordWrap(true);
    auto* form = new QFormLayout(this);
    if (kind == Kind::Attach) {
        m_words->setPlaceholderText(tr("the PID of mpirun, the PIDs of ranks, or a Slurm step: JOB.STEP"));
        form->addRow(tr("&Job"), m_words);
        addLaunchers(form);
    } else {
        m_program = new QLineEdit(this);
        m_program->setObjectName(u"externalProgram"_s);
        addFileField(form, tr("Program"), m_program);
        addFileField(form, tr("Core files"), m_words);
        m_program->setFocus();
    }
    form->addRow(m_status);
    form->addRow(m_buttons);
    resize(fontMetrics().averageCharWidth() * 90, sizeHint().height());
    connect(m_buttons, &QDialogButtonBox::accepted, this, &ExternalDialog::accept);
    connect(m_buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
}

void ExternalDialog::addLaunchers(QFormLayout* form) {
    auto* list = new QListWidget(this);
    for (const pid_t pid : process::allProcesses()) {
        if (process::belongsToThisUser(pid) && isLauncherName(processNameOf(pid))) {
            list->addItem(QString::number(pid) + u"  "_s + commandLineOf(pid));
        }
    }
    form->addRow(tr("Your launchers"), list);
    m_status->setText(list->count() == 0 ? tr("None of your launchers runs on this host.") : QString());
    connect(list, &QListWidget::currentTextChanged, this,
            [this](const QString& text) { m_words->setText(text.section(u' ', 0, 0)); });
}

void ExternalDialog::addFileField(QFormLayout* form, const QString& label, QLineEdit* field) {
    auto* browse = new QToolButton(this);
    browse->setText(u"…"_s);
    browse->setToolTip(tr("Browse"));
    auto* row = new QHBoxLayout;
    row->addWidget(field);
    row->addWidget(browse);
    form->addRow(label, row);
    connect(browse, &QToolButton::clicked, this, [this, field, label] {
        auto* dialog = new QFileDialog(this, label);
        dialog->setAttribute(Qt::WA_DeleteOnClose);
        dialog->setFileMode(field == m_program ? QFileDialog::ExistingFile : QFileDialog::ExistingFiles);
        connect(dialog, &QFileDialog::filesSelected, field, [this, field](const QStringList& files) {
            field->setText(field == m_program ? files.value(0) : joinWords(files));
        });
        dialog->open();
    });
}

void ExternalDialog::accept() {
    QStringList words = splitShellWords(m_words->text());
    if (words.isEmpty() || (m_kind == Kind::Cores && m_program->text().trimmed().isEmpty())) {
        m_status->setText(m_kind == Kind::Cores ? tr("Choose the program and its core files.")
                                                : tr("Choose a job."));
        return;
    }
    words = (m_kind == Kind::Cores ? QStringList{u"cores"_s, m_program->text().trimmed()}
                                   : QStringList{u"attach"_s}) +
            words;
    m_status->setText(tr("Looking for the ranks…"));
    m_buttons->button(QDialogButtonBox::Ok)->setEnabled(false);
    const auto answer = std::make_shared<Result<ExternalRanks>>(ExternalRanks());
    QThread* search = QThread::create([answer, words] { *answer = readExternal(words); });
    connect(search, &QThread::finished, search, &QObject::deleteLater);
    connect(search, &QThread::finished, this, [this, answer] {
        m_buttons->button(QDialogButtonBox::Ok)->setEnabled(true);
        if (!*answer) {
            m_status->setText(answer->error().text);
        } else if (isVisible()) {
            QDialog::accept();
            emit found(answer->value());
        }
    });
    search->start();
}

} // namespace stopline::app
