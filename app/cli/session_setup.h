#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Passes the options of a command line to a session, except what to launch.
void applySessionOptions(replay::Uses<replay::JobApi, replay::ComparisonApi> session,
                         const CommandLine& line);

/// The asker gets the session's questions, and those about other people's recordings from any session.
void setUsersAsker(replay::Uses<replay::NoticeApi> session, const replay::NoticeApi::Asker& asker);

} // namespace stopline::app
