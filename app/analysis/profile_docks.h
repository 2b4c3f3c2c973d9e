// The panels that show a RangeProfile.
#pragma once

#include "app/analysis/matrix_view.h"
#include "app/analysis/range_dock.h"
#include "app/widgets/note_view.h"
#include "replay/debugger/session/api/uses.h"

#include <QStandardItemModel>

namespace stopline::app {

/// The base of the panels that compute a RangeProfile. A subclass only presents the finished profile.
class ProfileDock : public RangeDock {
  public:
    using Access = replay::Uses<replay::RecordingApi>;

    ProfileDock(const QString& title, const QString& name, Access session, Look* look,
                viewer::DiagramWidget* diagram, QWidget* parent)
        : RangeDock(title, name, session, look, diagram, parent), m_session(session) {}

  protected:
    virtual void present(const replay::RangeProfile& profile) = 0;
    void begin() override;
    std::optional<double> advance(replay::Deadline deadline) override;

  private:
    Access m_session;
    std::optional<replay::RangeProfile> m_profile;
};

/// Shows the messages between the ranks in a MatrixView. DiagramTools creates it, and its Qt parent owns it.
class MatrixDock : public ProfileDock {
  public:
    using Access = replay::Uses<replay::RecordingApi>;

    MatrixDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent);

  protected:
    void present(const replay::RangeProfile& profile) override;
    void clear() override { m_view->setTraffic({}, 0); }

  private:
    Access m_session;
    MatrixView* m_view;
};

/// Lists the time spent at each call site. A click on a site selects its longest call. DiagramTools creates
/// it, and its Qt parent owns it.
class CallSitesDock : public ProfileDock {
  public:
    using Access = replay::Uses<replay::RecordingApi>;

    CallSitesDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent);

  protected:
    void present(const replay::RangeProfile& profile) override;
    void clear() override { m_rows->setRowCount(0); }

  private:
    Access m_session;
    QStandardItemModel* m_rows;
    NoteView* m_view;
    std::vector<replay::SiteTime> m_sites;
};

/// Lists how long each rank has computed and waited. DiagramTools creates it, and its Qt parent owns it.
class LoadDock : public ProfileDock {
  public:
    LoadDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent);

  protected:
    void present(const replay::RangeProfile& profile) override;
    void clear() override { m_rows->setRowCount(0); }

  private:
    QStandardItemModel* m_rows;
    NoteView* m_view;
};

} // namespace stopline::app
