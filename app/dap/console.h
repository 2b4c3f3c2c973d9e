#pragma once

#include "app/dap/lifecycle.h"
#include "app/dap/variables.h"

namespace stopline::app::dap {

/// The debug console: verbs, expressions, completion, and the session's questions. The server owns it.
class Console {
  public:
    Console(Adapter& adapter, StopReporter& stops, Lifecycle& lifecycle, const Frames& frames,
            Variables& variables);
    ~Console();
    Console(const Console&) = delete;
    Console& operator=(const Console&) = delete;

  private:
    Task<> evaluate(Context& c, Request& request);
    Task<> command(Context& c, Request& request);
    Task<> completions(Context& c, Request& request);

    Task<QJsonObject> interpret(Context& c, Request& request, QString text);
    Task<bool> startsWithVariable(Context& c, RankFrame frame, QString text);
    Task<Reply> perform(Context& c, Request& request, ScriptLine line);
    void select(const QJsonValue& frameId);
    void ask(const replay::Question& question, const replay::NoticeApi::Answer& answer);

    Adapter& m_adapter;
    replay::UsesAll m_session;
    StopReporter& m_stops;
    Lifecycle& m_lifecycle;
    const Frames& m_frames;
    Variables& m_variables;
    int m_selectedFrameId = 0;
    replay::NoticeApi::Answer m_answer; ///< This answers the open question.
};

} // namespace stopline::app::dap
