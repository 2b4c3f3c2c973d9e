#pragma once

#include "replay/debugger/job/launch/external_ranks.h"

#include <QDialog>
#include <QDialogButtonBox>
#include <QLabel>
#include <QLineEdit>

class QFormLayout;

namespace stopline::app {

/// Asks for a running job, or for core files, and finds their ranks in the background. It deletes itself when
/// it closes. MainWindow creates it, and its Qt parent owns it.
class ExternalDialog : public QDialog {
    Q_OBJECT
  public:
    enum class Kind { Attach, Cores };
    ExternalDialog(Kind kind, QWidget* parent);
    void accept() override;

  signals:
    void found(const stopline::replay::ExternalRanks& ranks);

  private:
    void addLaunchers(QFormLayout* form);
    void addFileField(QFormLayout* form, const QString& label, QLineEdit* field);

    Kind m_kind;
    QLineEdit* m_program = nullptr; ///< It exists only for core files.
    QLineEdit* m_words = new QLineEdit(this);
    QLabel* m_status = new QLabel(this);
    QDialogButtonBox* m_buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, this);
};

} // namespace stopline::app
