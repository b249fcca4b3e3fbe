#include "integrations.hpp"

#include "integrations/box-office/guest_page.hpp"
#include "integrations/guest-list/invitation_email.hpp"
#include "integrations/stage/recording_uploads.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::web_gateway {

integrations enabled_integrations(gateway& app)
{
    integrations out;
    if (slices::is_enabled("box-office"))
        register_event_guests(app, out);
    if (slices::is_enabled("guest-list"))
        register_guest_emails(app, out);
    if (slices::is_enabled("stage"))
        register_recording_uploads(app, out);
    return out;
}

} // namespace coursegate::web_gateway
