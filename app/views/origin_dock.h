#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QDockWidget>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QSpinBox>
#include <QTreeWidget>

namespace stopline::app {

/// The chain of a value, and the operations that made NaNs. A click on a link or an operation visits it, and
/// one on an operand follows it. InspectionPanels creates it, and its Qt parent owns it.
class OriginDock : public QDockWidget {
  public:
    using Access = replay::Uses<replay::SearchApi, replay::OriginApi, replay::SavingApi, replay::RankApi,
                                replay::RecordingApi, replay::CheckpointApi>;

    OriginDock(Access session, Look* look, QWidget* parent);
    /// Traces the expression on the shown rank. `name` is shown in place of an expression that is only an
    /// address.
    void trace(const QString& expression, const QString& name = {});

  private:
    void reload();
    void reloadNans();
    void showSteps();
    /// Returns the link whose operands are listed.
    [[nodiscard]] qsizetype selectedLink() const;
    void follow(int operand);
    /// Does nothing during a search, because a double click comes as two signals.
    void start(const QString& verb, const QString& word = {});

    Access m_session;
    Look* m_look;
    QString m_address;
    QString m_name; ///< The name of that address.
    QLineEdit* m_entry = new QLineEdit(this);
    QPushButton* m_follow = new QPushButton(tr("Follow to the source"), this);
    QSpinBox* m_term = new QSpinBox(this);
    QPushButton* m_nextNan = new QPushButton(tr("Next NaN"), this);
    QTreeWidget* m_nans = new QTreeWidget(this);
    QTreeWidget* m_links = new QTreeWidget(this);
    QTreeWidget* m_operands = new QTreeWidget(this);
    QLabel* m_verdict = new QLabel(this);
    QLabel* m_notes = new QLabel(this);
};

} // namespace stopline::app
