// What all tests of the script runner begin with.
#pragma once

#include "app/batch/script_runner.h"
#include "app/verbs/verbs.h"
#include "tests/gui/app/scripted_session.h"

#include <QTest>
#include <QTimer>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;

class BatchFixture : public QObject {
    Q_OBJECT

  protected:
    std::unique_ptr<ScriptedSession> m_session;
    QStringList m_out;
    QStringList m_err;

    int perform(const QString& text, std::chrono::milliseconds wait = std::chrono::seconds(20)) {
        m_out.clear();
        m_err.clear();
        ScriptOptions options;
        options.echoLines = false;
        options.wait = wait;
        options.out = [this](const QString& line) { m_out << line; };
        options.err = [this](const QString& line) { m_err << line; };
        ScriptRunner runner(m_session->api(), standardCommands(), options);
        return runner.run(text);
    }

    void setPhase(int rank, RankPhase phase, StopWhy why = StopWhy::None) {
        RankView& view = scriptOf(*m_session).ranks[static_cast<std::size_t>(rank)];
        view.phase = phase;
        view.why = why;
        emit m_session->rankChanged(RankId{rank});
    }

  private slots:
    void init() {
        m_session = std::make_unique<ScriptedSession>();
        standAt(*m_session, QStringLiteral("/src/solver.c"), {118, 120});
        scriptOf(*m_session).values[QStringLiteral("n")] = QStringLiteral("16");
        scriptOf(*m_session).values[QStringLiteral("p")] = QStringLiteral("(double *) 0x7ffc0123abcd");
    }
};
