#pragma once

#include "app/widgets/look.h"
#include "replay/analyses/explain/answer/growth_plot.h"

#include <QDockWidget>
#include <QEvent>
#include <QPushButton>
#include <QTextBrowser>
#include <QUrl>

namespace stopline::app {

/// The first page of the Causes panel. It sums up what is known about the run, and shows the facts and steps
/// of `explain`. A click on a step goes there. InspectionPanels creates it, and its Qt parent owns it.
class ExplanationDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::ControlApi, replay::FindingApi, replay::ComparisonApi,
                                replay::OriginApi, replay::SavingApi, replay::RankApi>;

    ExplanationDock(Access session, Look* look, QWidget* parent);

  signals:
    /// The user wants to see the array at the start of a blow-up.
    void growthWanted(const stopline::explain::GrowthPlot& plot);

  protected:
    void changeEvent(QEvent* event) override;

  private:
    void reload();
    [[nodiscard]] QString overview() const;
    /// Returns true if the good run's statement follows the cause, and has no place in this run.
    [[nodiscard]] bool showsEdit() const;
    /// Marks where a statement differs from that of the good run.
    void markEdit(const QString& bad, const QString& good);
    void follow(const QUrl& link);

    Access m_session;
    Look* m_look;
    QTextBrowser* m_view = new QTextBrowser(this);
    QString m_html;
    bool m_showsAllFacts = false;
};

/// Creates the button for the banner of a failure.
[[nodiscard]] QPushButton* newExplainButton(Look* look, QWidget* parent);

} // namespace stopline::app
