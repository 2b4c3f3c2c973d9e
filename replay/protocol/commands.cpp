#include "replay/protocol/commands.h"

#include "replay/protocol/agent_frames.h"

namespace stopline::agent {

Command Command::decode(std::string_view body) {
    const Fields fields = decodeFields(body);
    Command command;
    command.m_name = textField(fields, "do");
    command.m_arguments = textField(fields, kArguments);
    return command;
}

std::string Command::encode() const {
    Fields fields{{"do", m_name}};
    if (!m_arguments.empty()) {
        fields[kArguments] = m_arguments;
    }
    return encodeFields(fields);
}

} // namespace stopline::agent
