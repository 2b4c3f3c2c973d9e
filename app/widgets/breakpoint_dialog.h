#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QCheckBox>
#include <QDialog>
#include <QLabel>
#include <QLineEdit>
#include <QSpinBox>

namespace stopline::app {

/// Edits one breakpoint. It deletes itself when it closes.
class BreakpointDialog : public QDialog {
  public:
    using Access = replay::Uses<replay::BreakpointApi, replay::RankGroups>;

    BreakpointDialog(Access session, const replay::UserBreakpoint& breakpoint, QWidget* parent);
    void accept() override;

  private:
    /// Returns what is wrong.
    [[nodiscard]] QString apply();

    Access m_session;
    replay::UserBreakpoint m_breakpoint;
    QLineEdit* m_condition = new QLineEdit(this);
    QLineEdit* m_message = new QLineEdit(this);
    QLineEdit* m_ranks = new QLineEdit(this);
    QSpinBox* m_ignore = new QSpinBox(this);
    QCheckBox* m_enabled = new QCheckBox(tr("Enabled"), this);
    QLabel* m_problem = new QLabel(this);
};

} // namespace stopline::app
