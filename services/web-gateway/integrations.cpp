#include "integrations.hpp"

#include "integrations/box-office/guest_page.hpp"
#include "integrations/guest-list/invitation_email.hpp"
#include "integrations/stage/recording_uploads.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::web_gateway {

integrations enabled_integrations(gateway& g)
{
    integrations out;
    if (slices::is_enabled("box-office"))
        register_event_guests(g, out);
    if (slices::is_enabled("guest-list"))
        register_guest_emails(g, out);
    if (slices::is_enabled("stage"))
        register_recording_uploads(g, out);
    return out;
}

} // namespace coursegate::web_gateway
